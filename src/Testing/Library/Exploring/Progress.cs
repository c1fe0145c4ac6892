namespace MiniKube.Testing.Exploring;

/// <summary>The parts of a search, in their order. The last three happen only if they are needed.</summary>
internal enum SearchPhase
{
    /// <summary>The first runs without faults.</summary>
    Recording,

    /// <summary>One run for each fault.</summary>
    Searching,

    /// <summary>Faults that did not fire are tried again.</summary>
    Retrying,

    /// <summary>More runs without faults, which tell a difference from noise.</summary>
    Controlling,

    /// <summary>Runs that failed are repeated.</summary>
    Confirming,
}

internal enum Verdict
{
    Passed,

    /// <summary>In a <see cref="FaultResult"/>, it is part of a finding. In a <see cref="SearchProgress"/>, it is only suspect.</summary>
    Failed,
    NotFired,

    /// <summary>The run failed, but not when it was repeated.</summary>
    Unconfirmed,

    /// <summary>The run failed, and the search has ended before it was repeated.</summary>
    Suspect,

    /// <summary>The search has ended before this run.</summary>
    NotRun,

    /// <summary>The run failed in a way that the user has accepted as known.</summary>
    Accepted,
}

/// <summary>Sent when a batch of runs begins, with <paramref name="Done"/> 0, and after each run. A phase can have several batches.
/// </summary>
/// <param name="Fault">Null at the beginning, and for a run without faults.</param>
/// <param name="Verdict">Null at the beginning.</param>
internal sealed record SearchProgress(SearchPhase Phase, int Done, int Total, string? Fault = null, Verdict? Verdict = null);

/// <summary>What has become of one fault.</summary>
/// <param name="Duration">That of its last run before the confirmation.</param>
/// <param name="Finding">Null unless it has failed, is suspect or is accepted.</param>
internal sealed record FaultResult(string Name, Verdict Verdict, TimeSpan Duration, Finding? Finding = null);

/// <summary>How messages name the options of a search.</summary>
/// <param name="Option">Gets the name of a member of <see cref="ExploreOptions"/>, such as <c>Ignore</c>.</param>
/// <param name="RepeatTitle">Stands above the line that repeats a finding.</param>
/// <param name="Repeat">Gets the name of a fault, and returns that line.</param>
internal sealed record Wording(Func<string, string> Option, string RepeatTitle, Func<string, string> Repeat)
{
    public static Wording CSharp { get; } = new(name => $"ExploreOptions.{name}", "To repeat it, add this to the ExploreOptions", fault =>
        $"Only = \"{fault.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\",");
}
