namespace MiniKube.Machinery.Api.Patterns;

/// <summary>A part of a regular expression. Groups leave no trace, because nothing asks what they have matched.</summary>
/// <param name="Size">At least the number of its instructions, and of the nodes that are visited to write them.</param>
/// <param name="Repetitions">The most that a part of it has, with those of groups within groups multiplied.</param>
/// <param name="Height">The number of levels of its tree.</param>
internal closed record PatternNode(long Size, int Repetitions = 1, int Height = 1);

/// <summary>Matches a single character, or a zero-width assertion such as <c>^</c>.</summary>
internal sealed record AtomNode(Instruction Instruction) : PatternNode(1);

internal sealed record SequenceNode(List<PatternNode> Parts)
    : PatternNode(Math.Max(1, Parts.Sum(p => p.Size)), Parts.Count == 0 ? 1 : Parts.Max(p => p.Repetitions),
        Parts.Count == 0 ? 1 : Parts.Max(p => p.Height) + 1);

/// <param name="Choices">Earlier ones are preferred.</param>
internal sealed record ChoiceNode(List<PatternNode> Choices)
    : PatternNode(Choices.Sum(c => c.Size + 2), Choices.Max(c => c.Repetitions), Choices.Max(c => c.Height) + 1);

/// <param name="Most">Null if there is no limit.</param>
internal sealed record RepeatNode(PatternNode Part, int Least, int? Most, bool IsGreedy)
    : PatternNode(Most == 0 ? 1 : ((Part.Size + 1) * Math.Max(Most ?? Least, 1)) + 1,
        Most == 0 ? 1 : Part.Repetitions * Math.Max(Most ?? Least, 1), Part.Height + 1);
