using MiniKube.Testing;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Findings;
using MiniKube.Testing.Reporting;

namespace MiniKube.Cli.Mk.Exploring.Reports;

/// <summary>What the page, the JUnit file and the terminal say about a search. Secrets are hidden in its texts.</summary>
/// <param name="Program">The name of the operator's program.</param>
internal sealed record SearchReport(string Program, DateTimeOffset StartedAt)
{
    public TimeSpan Duration { get; init; }

    /// <summary>With an <see cref="Error"/>, it has the runs that had ended by then.</summary>
    public ExploreResult Result { get; init; } = new();

    /// <summary>Why the search could not begin or go on.</summary>
    public string? Error { get; init; }

    /// <summary>The run that has led to the <see cref="Error"/>.</summary>
    public RunRecord FailedRun { get; init; } = RunRecord.Empty;

    public IReadOnlyList<string> Notices { get; init; } = [];

    /// <summary>The rules of <c>--ignore</c>.</summary>
    public IReadOnlyList<string> Ignored { get; init; } = [];

    public SearchGate Gate { get; init; } = new([]);

    /// <summary>False if the search has ended before it had chosen its faults.</summary>
    public bool HasResult => Error is null || Result.Results.Count > 0;

    public int ExitCode => Error is not null ? 2 : Result.Findings.Any(Gate.Fails) ? 1 : 0;

    public int Count(Verdict verdict) => Result.Results.Count(result => result.Verdict == verdict);

    public bool Fails(FaultResult result) => result is { Verdict: Verdict.Failed, Finding: { } finding } && Gate.Fails(finding);

    public static string Describe(Verdict verdict) => verdict switch
    {
        Verdict.Passed => "passed",
        Verdict.Failed => "failed",
        Verdict.NotFired => "did not fire",
        Verdict.Suspect => "failed, and has not been repeated yet",
        Verdict.NotRun => "not run",
        Verdict.Accepted => "failed as accepted",
        _ => "failed, but not when it was repeated",
    };
}
