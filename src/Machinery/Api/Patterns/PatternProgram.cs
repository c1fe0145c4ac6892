using System.Runtime.CompilerServices;

namespace MiniKube.Machinery.Api.Patterns;

/// <summary>In three groups, whose order matters: those at which a path waits, jumps, and conditions for a place in the text.</summary>
internal enum Operation
{
    Character,
    Set,
    Match,
    Jump,

    /// <summary>Continues with the next instruction and, less preferred, at the target.</summary>
    NextOrJump,

    /// <summary>Tries the target first, and then the next instruction.</summary>
    JumpOrNext,
    StartOfText,
    EndOfText,
    StartOfLine,
    EndOfLine,
    WordBoundary,
    NoWordBoundary,
}

/// <param name="Value">The code point of a character, or the target of a jump.</param>
internal readonly record struct Instruction(Operation Operation, int Value = 0, CharacterSet? Set = null);

/// <summary>A regular expression as the instructions of Thompson's construction. Immutable.</summary>
internal sealed class PatternProgram
{
    public PatternProgram(PatternNode pattern)
    {
        var code = new List<Instruction>((int)pattern.Size + 1);
        Write(code, pattern);
        Add(code, Operation.Match);
        Instructions = [.. code];
    }

    public Instruction[] Instructions { get; }

    private static void Write(List<Instruction> code, PatternNode node)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack(); // an expression can use a pattern deep in its own recursion
        switch (node)
        {
            case AtomNode atom: code.Add(atom.Instruction); break;
            case SequenceNode sequence: foreach (var part in sequence.Parts) Write(code, part); break;
            case ChoiceNode choice: WriteChoice(code, choice.Choices); break;
            case RepeatNode repeat: WriteRepeat(code, repeat); break;
        }
    }

    private static void WriteChoice(List<Instruction> code, List<PatternNode> choices)
    {
        var exits = new List<int>();
        foreach (var choice in choices.SkipLast(1))
        {
            var fork = Add(code, Operation.NextOrJump);
            Write(code, choice);
            exits.Add(Add(code, Operation.Jump));
            LeadToEnd(code, [fork]);
        }

        Write(code, choices[^1]);
        LeadToEnd(code, exits);
    }

    /// <summary><c>a{2,4}</c> is written as <c>aa(a(a)?)?</c>, <c>a{2,}</c> as <c>aa+</c>, and <c>a*</c> as <c>(a+)?</c>.</summary>
    private static void WriteRepeat(List<Instruction> code, RepeatNode repeat)
    {
        var (exits, lastCopy) = (new List<int>(), 0);
        for (var i = 0; i < (repeat.Most ?? Math.Max(repeat.Least, 1)); i++)
        {
            if (i >= repeat.Least) exits.Add(Add(code, repeat.IsGreedy ? Operation.NextOrJump : Operation.JumpOrNext));
            lastCopy = code.Count;
            Write(code, repeat.Part);
        }

        if (repeat.Most is null) code.Add(new Instruction(repeat.IsGreedy ? Operation.JumpOrNext : Operation.NextOrJump, lastCopy));
        LeadToEnd(code, exits);
    }

    private static int Add(List<Instruction> code, Operation operation)
    {
        code.Add(new Instruction(operation));
        return code.Count - 1;
    }

    private static void LeadToEnd(List<Instruction> code, List<int> jumps)
    {
        foreach (var jump in jumps) code[jump] = code[jump] with { Value = code.Count };
    }
}
