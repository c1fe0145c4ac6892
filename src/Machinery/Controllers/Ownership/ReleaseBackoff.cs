using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.WorkQueues;

namespace MiniKube.Machinery.Controllers.Ownership;

/// <summary>Slows down an owner that also releases the replacements of released objects, because admission or binding gives them labels
/// that its selector excludes. Released objects keep running, so the delay grows far longer than after failures. Safe for concurrent
/// use.</summary>
internal sealed class ReleaseBackoff(TimeProvider time)
{
    private static readonly RetryBackoff Delays = new(TimeSpan.FromSeconds(1), TimeSpan.FromDays(1));

    /// <summary>An object that is created this long after the end of a delay is not a replacement.</summary>
    private static readonly TimeSpan ResetAfter = TimeSpan.FromMinutes(10);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Round> _byOwner = new(StringComparer.Ordinal);

    /// <summary>Only the release of a replacement causes a delay, so a user can take any number of existing pods out of a set.
    /// Admission and binding add their labels before a pod starts, so the release of one that has started ends the delay.</summary>
    public void Released(IKubeObject owner, IKubeObject o)
    {
        lock (_gate)
        {
            if (o is Pod pod && HasStarted(pod))
                _byOwner.Remove(owner.Uid);
            else if (!_byOwner.TryGetValue(owner.Uid, out var round))
                _byOwner[owner.Uid] = new Round(0, time.GetSteadyNow(), owner.Metadata?.Generation);
            else if (round.Replacements.Contains(o.Uid))
                _byOwner[owner.Uid] = new Round(round.Number + 1, time.GetSteadyNow() + Delays.After(round.Number), round.Generation);
        }
    }

    /// <summary>Call it before an object is created. A change of the owner's spec ends the delay.</summary>
    /// <exception cref="StatusException">The owner has to wait.</exception>
    public void RequireElapsed(IKubeObject owner)
    {
        lock (_gate)
        {
            if (!_byOwner.TryGetValue(owner.Uid, out var round)) return;
            var now = time.GetSteadyNow();
            if (round.Generation != owner.Metadata?.Generation || now > round.Until + ResetAfter) _byOwner.Remove(owner.Uid);
            else if (now < round.Until)
                throw ApiErrors.BadRequest("back-off: `selector` does not match the labels of newly created objects");
        }
    }

    public void Created(IKubeObject owner, IKubeObject o)
    {
        lock (_gate) _byOwner.GetValueOrDefault(owner.Uid)?.Replacements.Add(o.Uid);
    }

    public void Forget(IKubeObject owner)
    {
        lock (_gate) _byOwner.Remove(owner.Uid);
    }

    private static bool HasStarted(Pod pod) => pod.IsReady
        || (pod.Status?.InitContainerStatuses ?? []).Concat(pod.Status?.ContainerStatuses ?? [])
            .Any(c => c is { State.Running: not null } or { State.Terminated: not null } or { LastState.Terminated: not null });

    private sealed record Round(int Number, DateTimeOffset Until, long? Generation)
    {
        public HashSet<string> Replacements { get; } = [];
    }
}
