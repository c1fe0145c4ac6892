namespace MiniKube.Testing.Reporting;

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

    /// <summary>In a result, it is part of a finding. In a <see cref="SearchProgress"/>, it is only suspect.</summary>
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
