using MiniKube.Testing.Clusters;
using MiniKube.Testing.Comparing;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Deciding;

/// <summary>What a <see cref="RunMachine"/> asks its driver to do. Each effect gets one <see cref="Reply"/>, unless it is cancelled.
/// Effects are told apart by reference.</summary>
internal closed record Effect : IStep;

/// <summary>An effect on the run's cluster, its operator or its scenario.</summary>
internal closed record ClusterEffect : Effect;

/// <summary>Answered by <see cref="Rested"/>.</summary>
/// <param name="NeedsWatch">Whether the operator counts as starting while it has no open watch.</param>
internal sealed record AwaitRest(TimeSpan Quiet, TimeSpan Timeout, bool NeedsWatch = false, int? MaxWrites = null) : ClusterEffect
{
    /// <summary>Whether the reply is to have a <see cref="Rested.Loop"/>.</summary>
    public bool SeeksLoop { get; init; }
}

/// <summary>Answered by <see cref="SequenceRead"/>.</summary>
internal sealed record ReadSequence : ClusterEffect;

/// <summary>Answered by <see cref="WritesRead"/>, with the writes after a sequence number.</summary>
internal sealed record ReadWrites(long After) : ClusterEffect;

/// <summary>Answered by <see cref="WatchesRead"/>.</summary>
internal sealed record ReadWatches : ClusterEffect;

/// <summary>Answered by <see cref="ObjectsRead"/>.</summary>
internal sealed record ReadObjects(long ScenarioStart) : ClusterEffect;

/// <summary>Answered by <see cref="Ended"/>. Meanwhile, the scenario makes its <see cref="ScenarioCall"/>s.</summary>
internal sealed record RunScenario : ClusterEffect;

/// <summary>Answered by <see cref="Ended"/>.</summary>
internal sealed record RunCheck : ClusterEffect;

/// <summary>Does not wait until the operator is ready.</summary>
internal sealed record StartOperator : ClusterEffect;

/// <summary>Also forgets its exits, because an operator may end by itself when it is cut off.</summary>
internal sealed record StopOperator : ClusterEffect;

internal sealed record ForgetExits : ClusterEffect;

/// <summary>Makes the next <see cref="StartOperator"/> start the operator's next release.</summary>
internal sealed record ReplaceOperator : ClusterEffect;

/// <summary>Keeps the private keys that the operator has made. See <see cref="SavedKey"/>.</summary>
internal sealed record SaveKeys : ClusterEffect;

/// <summary>Adds the fault of the run's trial, if it has one. It counts the writes from now on.</summary>
internal sealed record InjectTrial : ClusterEffect;

/// <summary>Adds a fault for the operator, which is the run's fault from then on.</summary>
internal sealed record InjectFault(Fault Fault) : ClusterEffect;

internal sealed record ReleaseFault : ClusterEffect;

/// <summary>Ends an earlier effect. Neither gets a reply.</summary>
internal sealed record Cancel(Effect Effect) : Effect;

/// <summary>Lets the scenario go on.</summary>
/// <param name="Problem">Why the cluster has not come to rest, or null.</param>
internal sealed record Resume(ScenarioCall Call, string? Problem) : Effect;

/// <summary>The last effect of a run.</summary>
/// <param name="State">Null if the run did not get that far.</param>
internal sealed record Finish(State? State, Failure? Failure) : Effect;

/// <summary>The last effect of a first run whose operator does not start.</summary>
internal sealed record GiveUp : Effect;

/// <summary>The result of an effect. Those without a result of their own get <see cref="Done"/>.</summary>
internal closed record Reply : IStep;

internal sealed record Done : Reply;

/// <param name="IsComputing">Whether the operator still wants a processor, although it sends no requests.</param>
/// <param name="Loop">A write that did not prevent rest, but that the operator repeats without sleeping.</param>
internal sealed record Rested(RestResult Rest, bool IsComputing = false, RepeatedWrite? Loop = null) : Reply;

internal sealed record SequenceRead(long Sequence) : Reply;

internal sealed record WritesRead(List<JournalEntry> Writes) : Reply;

internal sealed record WatchesRead(List<ResourceReads> Reads) : Reply;

internal sealed record ObjectsRead(List<ObjectState> Objects) : Reply;

/// <param name="Problem">How the user's code has failed, or null.</param>
internal sealed record Ended(string? Problem) : Reply;

/// <summary>The machine gives this to an activity in place of the reply to an effect that it has cancelled.</summary>
internal sealed record Interrupted : Reply;

/// <summary>A wait of the scenario, which ends with <see cref="Resume"/>. Calls are told apart by reference.</summary>
internal closed record ScenarioCall;

/// <summary>See <see cref="TestCluster.WaitForRestAsync"/>.</summary>
internal sealed record RestCall(TimeSpan Quiet, TimeSpan Timeout) : ScenarioCall;

/// <summary>See <see cref="TestCluster.WaitBetweenStepsAsync"/>.</summary>
internal sealed record PauseCall : ScenarioCall;

/// <summary>See <see cref="ISearchRun.UpgradeOperatorAsync"/>.</summary>
internal sealed record UpgradeCall : ScenarioCall;
