using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Evidence;

internal enum Author
{
    Operator,
    Scenario,

    /// <summary>A controller, the scheduler or a node.</summary>
    Kubernetes,
}

/// <summary>A write that has changed something or was refused.</summary>
/// <param name="Time">Since the operator was first started.</param>
/// <param name="Text">As in <c>update widgets.example.com/status default/a</c>.</param>
/// <param name="Key">Equal for like writes, in any run: the author, the request without generated names, and the refusal.</param>
internal sealed record RecordedWrite(Author Author, string User, TimeSpan Time, string Text, string Key)
{
    /// <summary>As in <c>503 ServiceUnavailable: the server is …</c>. Null if the write has succeeded.</summary>
    public string? Refusal { get; init; }

    /// <summary>Empty if the object was removed.</summary>
    public IReadOnlyList<FieldChange> Changes { get; init; } = [];

    /// <summary>Whether the fault hit this write, or began at it.</summary>
    public bool IsHit { get; init; }

    /// <summary>Whether it came before the scenario began.</summary>
    public bool IsOfStart { get; init; }

    /// <summary>How many times the scenario had waited between its steps before this write.</summary>
    public int Step { get; init; }
}

/// <summary>A whole run, for reports. The values of its Secrets are hidden in all texts.</summary>
/// <param name="Log">The operator's output, and lines in parentheses about its exits and restarts.</param>
internal sealed record RunRecord(IReadOnlyList<RecordedWrite> Writes, IReadOnlyList<string> Log)
{
    public static RunRecord Empty { get; } = new([], []);

    /// <summary>The index of the first line of the log after the fault, or null.</summary>
    public int? FaultLine { get; init; }

    /// <summary>The output of the scenario's commands.</summary>
    public IReadOnlyList<string> ScenarioOutput { get; init; } = [];
}
