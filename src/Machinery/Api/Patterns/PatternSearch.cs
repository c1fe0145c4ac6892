using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;

namespace MiniKube.Machinery.Api.Patterns;

/// <summary>Follows all paths through a program at once, character by character (Pike's machine). Each instruction is visited at most once
/// for each character, and nothing is left of a search when it ends.</summary>
internal ref struct PatternSearch
{
    private const int ClearedPerStep = 32;

    private readonly Instruction[] _code;
    private readonly string _text;

    /// <summary>The position in the text at which each instruction was last visited.</summary>
    private readonly Span<int> _visited;
    private readonly Span<int> _pending;

    /// <summary>The paths that wait for the next character, in the order of preference.</summary>
    private Span<Path> _paths;
    private Span<Path> _spare;
    private int _count;
    private long _steps;

    private PatternSearch(Instruction[] code, string text, Span<int> memory, long steps)
    {
        var size = code.Length;
        (_code, _text, _steps) = (code, text, steps - (size / ClearedPerStep));
        _visited = memory[..size];
        _pending = memory.Slice(size, size);
        _paths = MemoryMarshal.Cast<int, Path>(memory.Slice(2 * size, 2 * size));
        _spare = MemoryMarshal.Cast<int, Path>(memory.Slice(4 * size, 2 * size));
        _visited.Fill(-1);
    }

    /// <param name="Address">The instruction that it has reached.</param>
    /// <param name="Start">Where in the text it has started.</param>
    private readonly record struct Path(int Address, int Start);

    /// <param name="stopAtFirstMatch">Whether the search ends at the first match, and not at the preferred one.</param>
    /// <inheritdoc cref="ValuePattern.Find"/>
    public static Range? Run(PatternProgram program, string text, int from, bool stopAtFirstMatch, ref long steps)
    {
        var memory = ArrayPool<int>.Shared.Rent(6 * program.Instructions.Length);
        var search = new PatternSearch(program.Instructions, text, memory, steps);
        var match = search.Find(from, stopAtFirstMatch);
        ArrayPool<int>.Shared.Return(memory);
        steps = search._steps;
        return steps < 0 ? null : match;
    }

    public static bool IsWordCharacter(char c) => char.IsAsciiLetterOrDigit(c) || c == '_';

    private Range? Find(int at, bool stopAtFirstMatch)
    {
        Range? match = null;
        var isAnchored = _code[0].Operation == Operation.StartOfText;
        while ((_steps -= 2) >= 0)
        {
            if (match is null && (at == 0 || !isAnchored)) Follow(0, start: at, at);
            else if (_count == 0) break;
            Rune.DecodeFromUtf16(_text.AsSpan(at), out var c, out var length);
            match = Advance(at, c, length) ?? match;
            if (length == 0 || (stopAtFirstMatch && match is not null)) break;
            at += length;
        }

        return match;
    }

    /// <summary>Takes the paths over one character. A path that has matched ends those that are less preferred.</summary>
    /// <param name="length">0 at the end of the text.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private Range? Advance(int at, Rune c, int length)
    {
        var waiting = _paths;
        var count = _count;
        _paths = _spare;
        _spare = waiting;
        _count = 0;
        foreach (var (address, start) in waiting[..count])
        {
            var (operation, value, set) = _code[address];
            if (operation == Operation.Match) return start..at;
            _steps -= set?.Steps ?? 1;
            if (length > 0 && (set?.Contains(c) ?? value == c.Value)) Follow(address + 1, start, at + length);
        }

        return null;
    }

    /// <summary>Adds the paths that lead from an instruction to the next character, the preferred ones first.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Follow(int address, int start, int at)
    {
        for (var pending = 0; ; _steps--)
        {
            var (operation, value, _) = _code[address];
            var isNew = _visited[address] != at;
            _visited[address] = at;
            if (isNew && operation <= Operation.Match) _paths[_count++] = new Path(address, start);
            if (isNew && operation > Operation.Match && (operation <= Operation.JumpOrNext || Holds(operation, at)))
            {
                if (operation == Operation.NextOrJump) _pending[pending++] = value;
                if (operation == Operation.JumpOrNext) _pending[pending++] = address + 1;
                address = operation is Operation.Jump or Operation.JumpOrNext ? value : address + 1;
            }
            else if (pending > 0) address = _pending[--pending];
            else return;
        }
    }

    private readonly bool Holds(Operation condition, int at) => condition switch
    {
        Operation.StartOfText => at == 0,
        Operation.EndOfText => at == _text.Length,
        Operation.StartOfLine => at == 0 || _text[at - 1] == '\n',
        Operation.EndOfLine => at == _text.Length || _text[at] == '\n',
        Operation.WordBoundary => IsWord(at - 1) != IsWord(at),
        _ => IsWord(at - 1) == IsWord(at),
    };

    private readonly bool IsWord(int at) => at >= 0 && at < _text.Length && IsWordCharacter(_text[at]);
}
