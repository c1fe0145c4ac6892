using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Controllers.Ownership;
using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Controllers.Protections;

/// <summary>Slows down an owner that keeps creating objects because admission or binding changes them so that they do not count as its
/// own. Safe for concurrent use.</summary>
/// <param name="longest">The longest delay. The default is a day, far longer than after failures, because such objects accumulate.</param>
internal sealed class CreationBackoff(TimeProvider time, TimeSpan? longest = null) : ICreationPolicy
{
    private static readonly Limit Delay = new("creation-backoff", 24 * 60 * 60, "seconds")
    {
        IsForTenants = true,
        Amount = "a wait from 1 second, doubling up to a day",
        Rule = "If admission or binding changes new pods, ReplicaSets or EndpointSlices so that their owner loses them, the owner gets "
            + "a warning and waits before it creates more. A change of its spec ends the wait. A DaemonSet waits only for the affected "
            + "nodes, and a Service at most a minute.",
        InKubernetes = "The controller creates objects without end, as fast as its rate of requests allows.",
    };

    private const string LabelsChanged = "`selector` does not match the labels of newly created objects";

    /// <summary>An object that is created this long after the end of a delay is not a replacement.</summary>
    private static readonly TimeSpan ResetAfter = TimeSpan.FromMinutes(10);

    private readonly RetryBackoff _delays = new(TimeSpan.FromSeconds(1), longest ?? TimeSpan.FromSeconds(Delay.Max));
    private readonly Lock _gate = new();
    private readonly Dictionary<(string Owner, string? Node), Round> _rounds = [];

    /// <summary>Only the release of a replacement causes a delay, so a user can take any number of existing pods out of a set.
    /// Admission and binding add their labels before a pod starts, so the release of one that has started ends the delay.</summary>
    public void Released(IKubeObject owner, IKubeObject o)
    {
        lock (_gate)
        {
            if (o is Pod pod && HasStarted(pod))
                _rounds.Remove((owner.Uid, null));
            else if (!_rounds.TryGetValue((owner.Uid, null), out var round) || round.Replacements.Contains(o.Uid))
                Failed(owner, LabelsChanged);
        }
    }

    /// <summary>Records that an object has to be created again. The first failure causes no delay.</summary>
    /// <param name="problem">Becomes the message of <see cref="RequireElapsed"/>.</param>
    /// <param name="node">If not null, only objects for this node are delayed.</param>
    public void Failed(IKubeObject owner, string problem, string? node = null)
    {
        lock (_gate)
        {
            _rounds[(owner.Uid, node)] = _rounds.TryGetValue((owner.Uid, node), out var round)
                ? new Round(round.Number + 1, time.GetSteadyNow() + _delays.After(round.Number), round.Generation, problem)
                : new Round(0, time.GetSteadyNow(), owner.Metadata?.Generation, problem);
        }
    }

    /// <summary>Call before creating an object. Changing the owner's spec ends the delay.</summary>
    /// <exception cref="StatusException">The owner has to wait.</exception>
    public void RequireElapsed(IKubeObject owner, string? node = null)
    {
        if ((ReasonToWait(owner, null) ?? ReasonToWait(owner, node)) is { } problem)
            throw ApiErrors.BadRequest(Delay.Refuse($"back-off: {problem}"));
    }

    /// <summary>The problem that delays objects for the node or, without a node, all objects. Null if there is no delay.</summary>
    public string? ReasonToWait(IKubeObject owner, string? node)
    {
        lock (_gate)
        {
            if (!_rounds.TryGetValue((owner.Uid, node), out var round)) return null;
            var now = time.GetSteadyNow();
            if (round.Generation != owner.Metadata?.Generation || now > round.Until + ResetAfter) _rounds.Remove((owner.Uid, node));
            else if (now < round.Until) return round.Problem;
            return null;
        }
    }

    public void Created(IKubeObject owner, IKubeObject o)
    {
        lock (_gate) _rounds.GetValueOrDefault((owner.Uid, null))?.Replacements.Add(o.Uid);
    }

    public void Forget(IKubeObject owner)
    {
        lock (_gate)
        {
            foreach (var key in _rounds.Keys.Where(k => k.Owner == owner.Uid).ToList()) _rounds.Remove(key);
        }
    }

    private static bool HasStarted(Pod pod) => pod.IsReady
        || (pod.Status?.InitContainerStatuses ?? []).Concat(pod.Status?.ContainerStatuses ?? [])
            .Any(c => c is { State.Running: not null } or { State.Terminated: not null } or { LastState.Terminated: not null });

    private sealed record Round(int Number, DateTimeOffset Until, long? Generation, string Problem)
    {
        public HashSet<string> Replacements { get; } = [];
    }
}
