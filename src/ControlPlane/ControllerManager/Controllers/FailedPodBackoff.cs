using System.Collections.Concurrent;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers;

/// <summary>Delays the deletion, and so the replacement, of an owner's terminated pods. The first deletion is immediate; then the interval
/// doubles from 1 s to 16 s. Calls for different owners can be concurrent.</summary>
public sealed class FailedPodBackoff
{
    private const int MaxSeconds = 16;
    private static readonly TimeSpan ResetAfter = TimeSpan.FromMinutes(1);
    private readonly ConcurrentDictionary<string, (DateTimeOffset Until, int Seconds)> _owners = new(StringComparer.Ordinal);

    /// <returns>The pods to delete now, and when to try again if some have to wait.</returns>
    public (IReadOnlyList<Pod> Delete, DateTimeOffset? RetryAt) Admit(string owner, IReadOnlyList<Pod> delete, DateTimeOffset now)
    {
        if (!delete.Any(p => p.IsTerminal)) return (delete, null);
        var (until, seconds) = _owners.GetValueOrDefault(owner);
        if (now < until) return ([.. delete.Where(p => !p.IsTerminal)], until);
        seconds = now - until > ResetAfter ? 1 : Math.Min(2 * seconds, MaxSeconds);
        _owners[owner] = (now.AddSeconds(seconds), seconds);
        return (delete, null);
    }

    public void Forget(string owner) => _owners.TryRemove(owner, out _);
}
