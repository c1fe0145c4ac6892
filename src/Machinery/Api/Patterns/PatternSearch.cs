using System.Buffers;
using System.Text;

namespace MiniKube.Machinery.Api.Patterns;

/// <summary>Follows all paths through a program at once, character by character (Pike's machine). Each instruction is visited at most once
/// for each character, and nothing is left of a search when it ends.</summary>
internal ref struct PatternSearch
{
    private readonly Instruction[] _code;
    private readonly string _text;
    private readonly Span<int> _pending;
    private Paths _now;
    private Paths _next;
    private long _steps;

    private PatternSearch(Instruction[] code, string text, Span<int> memory, long steps)
    {
        (_code, _text, _steps) = (code, text, steps);
        _now = new Paths(memory[..(3 * code.Length)]);
        _next = new Paths(memory.Slice(3 * code.Length, 3 * code.Length));
        _pending = memory[(6 * code.Length)..];
    }

    /// <param name="isAnyEnough">Whether the search ends at the first match, and not at the preferred one.</param>
    /// <inheritdoc cref="ValuePattern.Find"/>
    public static Range? Run(PatternProgram program, string text, int from, bool isAnyEnough, ref long steps)
    {
        var memory = ArrayPool<int>.Shared.Rent(7 * program.Instructions.Length);
        var search = new PatternSearch(program.Instructions, text, memory, steps);
        var match = search.Find(from, isAnyEnough);
        ArrayPool<int>.Shared.Return(memory);
        steps = search._steps;
        return steps < 0 ? null : match;
    }

    public static bool IsWordCharacter(char c) => char.IsAsciiLetterOrDigit(c) || c == '_';

    private Range? Find(int at, bool isAnyEnough)
    {
        Range? match = null;
        var isAnchored = _code[0].Operation == Operation.StartOfText;
        while ((_steps -= 2) >= 0)
        {
            if (match is null && (at == 0 || !isAnchored)) Follow(ref _now, 0, start: at, at);
            if (_now.Count == 0) break;
            Rune.DecodeFromUtf16(_text.AsSpan(at), out var c, out var length);
            match = Advance(at, c, length) ?? match;
            if (length == 0 || (isAnyEnough && match is not null)) break;
            var emptied = _now with { Count = 0 };
            _now = _next;
            _next = emptied;
            at += length;
        }

        return match;
    }

    /// <summary>Takes the paths over one character. A path that has matched ends those that are less preferred.</summary>
    /// <param name="length">0 at the end of the text.</param>
    private Range? Advance(int at, Rune c, int length)
    {
        for (var i = 0; i < _now.Count; i++)
        {
            var (address, start) = (_now.Addresses[i], _now.Starts[i]);
            var (operation, value, set) = _code[address];
            if (operation == Operation.Match) return start..at;
            _steps -= set?.Steps ?? 0;
            if (length > 0 && (set?.Contains(c) ?? (operation == Operation.Character && value == c.Value)))
                Follow(ref _next, address + 1, start, at + length);
        }

        return null;
    }

    /// <summary>Adds the paths that lead from an instruction to the next character, the preferred ones first.</summary>
    private void Follow(scoped ref Paths paths, int address, int start, int at)
    {
        var pending = 0;
        while (true)
        {
            _steps--;
            var (operation, value, _) = _code[address];
            if (!paths.TryAdd(address, start) || !Passes(operation, at))
            {
                if (pending == 0) return;
                address = _pending[--pending];
                continue;
            }

            if (operation == Operation.NextOrJump) _pending[pending++] = value;
            if (operation == Operation.JumpOrNext) _pending[pending++] = address + 1;
            address = operation is Operation.Jump or Operation.JumpOrNext ? value : address + 1;
        }
    }

    /// <summary>Whether a path continues after an instruction without taking a character.</summary>
    private readonly bool Passes(Operation operation, int at) => operation switch
    {
        Operation.Character or Operation.Set or Operation.Match => false,
        Operation.StartOfText => at == 0,
        Operation.EndOfText => at == _text.Length,
        Operation.StartOfLine => at == 0 || _text[at - 1] == '\n',
        Operation.EndOfLine => at == _text.Length || _text[at] == '\n',
        Operation.WordBoundary => IsWord(at - 1) != IsWord(at),
        Operation.NoWordBoundary => IsWord(at - 1) == IsWord(at),
        _ => true,
    };

    private readonly bool IsWord(int at) => at >= 0 && at < _text.Length && IsWordCharacter(_text[at]);

    /// <summary>The instructions that paths have reached, in the order of preference, and where in the text each path has started. It is a
    /// sparse set, so its memory may hold anything at first.</summary>
    private ref struct Paths(Span<int> memory)
    {
        private readonly Span<int> _indexes = memory[..(memory.Length / 3)];

        public Span<int> Addresses { get; } = memory.Slice(memory.Length / 3, memory.Length / 3);

        public Span<int> Starts { get; } = memory[(2 * memory.Length / 3)..];

        public int Count { get; set; }

        public bool TryAdd(int address, int start)
        {
            var index = _indexes[address];
            if ((uint)index < (uint)Count && Addresses[index] == address) return false;
            (_indexes[address], Addresses[Count], Starts[Count]) = (Count, address, start);
            Count++;
            return true;
        }
    }
}
