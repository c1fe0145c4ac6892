using System.Text;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Findings;
using MiniKube.Testing.Planning;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing;

/// <summary>What a search has found. Its text is the whole report.</summary>
public sealed class ExploreResult
{
    /// <summary>The roles of a kubebuilder project alone would fill a screen.</summary>
    private const int MaxPermissionsShown = 5;

    internal ExploreResult()
    {
    }

    /// <summary>One for each way in which runs have gone wrong. Those that a restart repairs come last.</summary>
    public IReadOnlyList<Finding> Findings { get; internal init; } = [];

    /// <summary>The names of the faults that were tried, each in a run of its own.</summary>
    public IReadOnlyList<string> Faults { get; internal init; } = [];

    /// <summary>The faults that had no effect, because their run did not get to their point, or they hit a write that was not needed.
    /// Each was tried three times, and has tested nothing.</summary>
    public IReadOnlyList<string> NotFired { get; internal init; } = [];

    /// <summary>The faults whose run failed, but not when it was repeated with more patience. They are not findings.</summary>
    public IReadOnlyList<string> Unconfirmed { get; internal init; } = [];

    /// <summary>What went wrong in later runs without faults, or whose fault did not fire. A finding like it may need no fault.</summary>
    public IReadOnlyList<string> FailuresWithoutFaults { get; internal init; } = [];

    /// <summary>The fields that were not compared between runs, because they differ even without faults. If such a value is written only
    /// once, as a random password is, it must still stay the same within each run.</summary>
    public IReadOnlyList<string> Noise { get; internal init; } = [];

    /// <summary>The kinds of fault that were not tried, with the reason, as in <c>conflict: no write of the operator …</c>.</summary>
    public IReadOnlyList<string> NotApplied { get; internal init; } = [];

    /// <summary>What is not a finding but deserves a look: the operator has ended by itself, has lacked a permission, has ignored a step,
    /// has called a pod or looked up a name in vain, or has not called an answer.</summary>
    public IReadOnlyList<string> Warnings { get; internal init; } = [];

    /// <summary>What the operator's roles allow and no run has used, as in <c>ClusterRole manager: pods: delete, patch</c>.</summary>
    public IReadOnlyList<string> UnusedPermissions { get; internal init; } = [];

    /// <summary>The findings that the user has accepted as known. They are not among <see cref="Findings"/>.</summary>
    internal IReadOnlyList<Finding> Accepted { get; init; } = [];

    /// <summary>The <see cref="Trial.Kind"/> of each fault that has fired, without repetitions.</summary>
    internal IReadOnlyList<string> FiredKinds { get; init; } = [];

    /// <summary>One line for each of <see cref="Accepted"/>.</summary>
    internal IReadOnlyList<string> AcceptedLines => [.. Accepted.Select(known => $"{known.Faults[0]}: {known.Problem.Split('\n')[0]}")];

    /// <summary>The runs that have failed and have not been confirmed yet. Null if the search has ended.</summary>
    internal IReadOnlyList<Finding>? Suspects { get; init; }

    /// <summary>The writes of the <see cref="GoodRun"/>.</summary>
    internal IReadOnlyList<StepRecord> Steps { get; init; } = [];

    /// <summary>One for each fault that was planned, and one each for an upgrade and a race without faults.</summary>
    internal IReadOnlyList<FaultResult> Results { get; init; } = [];

    /// <summary>The run without faults with which the others were compared.</summary>
    internal RunRecord GoodRun { get; init; } = RunRecord.Empty;

    /// <summary>Fails the test if there are findings.</summary>
    /// <exception cref="TestClusterException">There are findings. The message is the report.</exception>
    public void ThrowIfFound()
    {
        if (Findings.Count > 0) throw new TestClusterException(ToString());
    }

    /// <summary>Returns the report.</summary>
    public override string ToString()
    {
        var besides = Results is [{ Name: FaultChoice.Upgrade }, ..] ? "the upgrade and in "
            : Results is [{ Name: FaultChoice.WithoutFaults }, ..] ? "the runs without faults and in "
            : "";
        var text = new StringBuilder(Suspects is null
            ? $"{Report.Count(Findings.Count, "finding")} in {besides}{Report.Count(Faults.Count, "run")} with a fault.\n"
            : $"The search did not finish. It has {Report.Count(Suspects.Count, "suspect")} in {Report.Count(Faults.Count, "run")} with a "
                + $"fault, and {Report.Count(Results.Count(result => result.Verdict == Verdict.NotRun), "run")} to go.\n");
        for (var i = 0; i < Findings.Count; i++) text.Append("\nFinding ").Append(i + 1).Append(": ").Append(Findings[i]).Append('\n');
        for (var i = 0; i < Suspects?.Count; i++) text.Append("\nSuspect ").Append(i + 1).Append(": ").Append(Suspects[i]).Append('\n');
        return text.Append('\n')
            .Section("Accepted findings", AcceptedLines, int.MaxValue)
            .Section("What the operator wrote without faults", [.. Steps.Select(step => $"{step.Title}: {step.Summary()}")], int.MaxValue)
            .Section("Permissions that no run used", [.. UnusedPermissions.Select(Report.Shorten)], MaxPermissionsShown)
            .Section("Faults that never fired", NotFired).Section("Failures that did not happen again", Unconfirmed)
            .Section("Kinds of fault that did not apply", NotApplied).Section("Warnings", Warnings)
            .Section("Later runs without faults went wrong too", [.. FailuresWithoutFaults.SelectMany(problem => problem.Split('\n'))])
            .Section("Not compared, because they differ even without faults", Noise).ToString().TrimEnd();
    }
}
