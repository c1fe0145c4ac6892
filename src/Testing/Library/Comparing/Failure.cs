using MiniKube.Testing.Protocol;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Comparing;

/// <summary>How a run has gone wrong.</summary>
internal closed record Failure(FindingKind Kind)
{
    /// <summary>The text of <see cref="Finding.Problem"/>.</summary>
    public string Problem => this switch
    {
        WrongState wrong => string.Join('\n', DamageLines.Of(wrong.Differences).Select(line => WrongState.PrefixOf(wrong.Step) + line)),
        UnsafeUpgrade upgrade => string.Join('\n', upgrade.Differences),
        FailedCheck check => check.Message,
        FailedScenario scenario => scenario.Message,
        EndlessWrites loop => RepeatedWrite.Describe(loop.Writes),
        CrashLoop loop => $"the operator keeps ending:\n  {loop.LastExit}",
        OperatorNotReady waiting => $"the operator is not ready: {waiting.Reason}",
        NoRest busy => busy.Reason,
    };

    /// <summary>Whether two failures of one kind may have the same cause. Two states must differ in at least one common object.</summary>
    public bool Resembles(Failure other) => (this, other) switch
    {
        (WrongState own, WrongState theirs) => own.Subjects.Intersect(theirs.Subjects).Any(),
        _ => true,
    };

    /// <summary>Hides the values of Secrets. A <see cref="Difference"/> has them hidden from the start.</summary>
    public Failure Without(SecretValues secrets) => this switch
    {
        WrongState or UnsafeUpgrade => this,
        FailedCheck check => new FailedCheck(secrets.Hide(check.Message)),
        FailedScenario scenario => new FailedScenario(secrets.Hide(scenario.Message)),
        EndlessWrites loop => new EndlessWrites(
            [.. loop.Writes.Select(write => write with { User = secrets.Hide(write.User), Target = secrets.Hide(write.Target) })]),
        CrashLoop loop => new CrashLoop(secrets.Hide(loop.LastExit)),
        OperatorNotReady waiting => new OperatorNotReady(secrets.Hide(waiting.Reason)),
        NoRest busy => new NoRest(secrets.Hide(busy.Reason)),
    };

    /// <summary>Says what to do about an operator that keeps writing. It is empty for other failures.</summary>
    public string Advice(Wording wording) => this is EndlessWrites or NoRest
        ? "An operator must not write when nothing has changed, because each write wakes it again. If the writes are intended, leave "
            + $"the object out with {wording.Option("Ignore")}."
        : "";
}

/// <param name="Step">The index of the step after which the state was wrong. Null for the end of the run.</param>
internal sealed record WrongState(IReadOnlyList<Difference> Differences, int? Step = null) : Failure(FindingKind.DifferentState)
{
    public IEnumerable<ObjectName> Subjects => Differences.Select(difference => difference.Subject);

    public static string PrefixOf(int? step) => step is null ? "" : FormattableString.Invariant($"after step {step + 1}: ");

    /// <summary>Leaves out the values that differ between runs.</summary>
    public WrongState WithoutLostValues() =>
        new([.. Differences.Select(difference => difference is LostValue lost ? lost with { Values = null } : difference)], Step);
}

internal sealed record UnsafeUpgrade(IReadOnlyList<Difference> Differences) : Failure(FindingKind.DisruptiveUpgrade);

/// <param name="Message">That of the exception. For a command, it includes the end of the output.</param>
internal sealed record FailedCheck(string Message) : Failure(FindingKind.CheckFailed);

/// <inheritdoc cref="FailedCheck"/>
internal sealed record FailedScenario(string Message) : Failure(FindingKind.ScenarioFailed);

/// <param name="Writes">The most frequent first.</param>
internal sealed record EndlessWrites(IReadOnlyList<RepeatedWrite> Writes) : Failure(FindingKind.NeverAtRest);

/// <param name="LastExit">The line of the operator's output that best says why it has ended.</param>
internal sealed record CrashLoop(string LastExit) : Failure(FindingKind.NeverAtRest);

internal sealed record OperatorNotReady(string Reason) : Failure(FindingKind.NeverAtRest);

/// <summary>The cluster does not come to rest for any other reason, such as a request that stays in flight.</summary>
internal sealed record NoRest(string Reason) : Failure(FindingKind.NeverAtRest);
