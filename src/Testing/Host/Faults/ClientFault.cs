using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Faults;

/// <summary>A valid <see cref="FaultSpec"/>, and what its texts mean.</summary>
/// <param name="Counted">The writes that count towards <see cref="FaultSpec.AtWrite"/>.</param>
/// <param name="AddedAt">The revision of the cluster when the fault was added.</param>
internal sealed record FaultPlan(string Id, FaultSpec Spec, FaultTarget Target, FaultTarget Counted, long AddedAt)
{
    public TimeSpan? Delay { get; init; }

    public TimeSpan? RetryAfter { get; init; }

    public TimeSpan? Duration { get; init; }
}

/// <summary>One fault of one client. A kind of fault overrides the steps at which it acts. What changes is guarded by the lock of the
/// <see cref="FaultSet"/>, which is held when a step is called.</summary>
internal abstract class ClientFault(FaultPlan plan)
{
    private int _claimed;

    public FaultPlan Plan => plan;

    public FaultState State { get; set; }

    /// <summary>The successful writes that <see cref="FaultPlan.Counted"/> has selected while the fault was waiting.</summary>
    public int Writes { get; set; }

    public int Fired { get; set; }

    /// <summary>Whether the fault acts on writes that have succeeded.</summary>
    public virtual bool DropsResponses => false;

    /// <summary>Whether a dropped response is only kept back.</summary>
    public virtual bool SendsResponseAtRelease => false;

    /// <summary>Otherwise it starts before its write is applied.</summary>
    public bool StartsAfterWrite => DropsResponses && plan.Spec.AtUser is null;

    /// <summary>Whether the client's writes must run one at a time, so that the fault hits exactly the one that it is meant to.</summary>
    public virtual bool NeedsOrder => State == FaultState.Waiting;

    /// <summary>Whether nothing of the client gets through.</summary>
    public virtual bool CutsOff => false;

    /// <summary>Whether the fault acts only on objects that exist. Otherwise the answer would be 404.</summary>
    public virtual bool NeedsObject => false;

    protected virtual int? MaxTimes => plan.Spec.Times ?? (plan.Spec.AtWrite is null ? null : 1);

    public bool Concerns(Caller caller) =>
        caller.User == plan.Spec.User && caller.UserAgent.Contains(plan.Spec.UserAgent ?? "", StringComparison.Ordinal);

    /// <summary>Whether the fault waits for a write of this caller.</summary>
    public bool WaitsFor(Caller caller) =>
        State == FaultState.Waiting && (plan.Spec.AtUser is { } author ? caller.User == author : Concerns(caller));

    /// <summary>Called when the fault becomes active.</summary>
    public virtual void OnStart()
    {
    }

    /// <summary>Called before the verb while the fault is active. It may change the request.</summary>
    /// <returns>The answer in place of the verb's, or null.</returns>
    public virtual StatusException? Intercept(ClientRequest request) => null;

    /// <summary>Called without the lock, before the answer of <see cref="Intercept"/> is sent.</summary>
    public virtual Task BeforeRefusalAsync(ClientRequest request, ClusterState cluster) => Task.CompletedTask;

    /// <summary>Called after a successful write while the fault is active.</summary>
    public virtual bool DropsResponseOf(ClientRequest request) => DropsResponses && TryFire(request);

    /// <summary>Takes one of the fault's times. False if none is left.</summary>
    public bool TryClaim()
    {
        if (_claimed == MaxTimes) return false;
        _claimed++;
        return true;
    }

    /// <summary>Counts the request as affected, if the fault selects it and has a time left.</summary>
    protected bool TryFire(ClientRequest request)
    {
        if (!plan.Target.Selects(request) || !TryClaim()) return false;
        Fired++;
        return true;
    }
}

/// <summary>A fault that acts on watches: those that are open when it starts, and those that begin until it is released.</summary>
internal abstract class WatchFault(FaultPlan plan) : ClientFault(plan)
{
    /// <summary>The revision of the cluster when the fault started. Earlier changes are not affected.</summary>
    public long StartedAt { get; set; }

    /// <summary>The revision of the cluster when the fault was released.</summary>
    public long ReleasedAt { get; set; }

    protected override int? MaxTimes => Plan.Spec.Times;

    /// <summary>Called once for each watch that the fault selects.</summary>
    public virtual void Attach(FaultyWatch watch)
    {
    }

    /// <summary>Called for each attached watch when the fault is released.</summary>
    public virtual void Detach(FaultyWatch watch)
    {
    }

    /// <summary>Asked when an event of an attached watch arrives, and again when it is the next to be sent. Later events wait behind it,
    /// because Kubernetes never changes their order.</summary>
    /// <returns>Zero to send the event; otherwise when to ask again, which may be <see cref="Timeout.InfiniteTimeSpan"/>.</returns>
    public abstract TimeSpan Hold(WatchItem item);

    /// <summary>Asked after the release, for each event that a resuming watch has missed. The watch then gets 410.</summary>
    public virtual bool HasErased(WatchItem item) => false;

    /// <summary>Whether the event is a change to a selected object since the fault started.</summary>
    protected bool Affects(WatchItem item) => item.Object is { } changed && item.Revision > StartedAt && Plan.Target.Selects(changed);
}
