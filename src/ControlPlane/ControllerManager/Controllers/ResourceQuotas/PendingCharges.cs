using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.ResourceQuotas;

/// <summary>Decides when the controller may lower <c>status.used</c>. Admission raises it before an object exists, and the other API
/// servers rely on that. So it is lowered only after something has been released, or when the quota has not changed for a while, which
/// means that the charged write has failed. Thread-safe.</summary>
internal sealed class PendingCharges
{
    /// <summary>Kubernetes corrects the usage every five minutes.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();

    /// <summary>By key: the quotas that have been counted, and of which nothing has been released since.</summary>
    private readonly Dictionary<string, LastCount> _counted = new(StringComparer.Ordinal);

    /// <summary>Lets the next count lower the usage.</summary>
    public void Release(string key)
    {
        lock (_gate)
        {
            _counted.Remove(key);
        }
    }

    /// <summary>Call this before counting, so that a release during the count applies to the next one.</summary>
    /// <param name="nextRelease">When the next pod stops being charged without an event; null if there is none.</param>
    /// <returns>How much longer a usage above the count is kept. Zero or less if it may be lowered now.</returns>
    public TimeSpan BeginCount(ResourceQuota quota, DateTimeOffset? nextRelease, DateTimeOffset now, DateTimeOffset steadyNow)
    {
        lock (_gate)
        {
            var last = _counted.GetValueOrDefault(quota.Key);
            var unchangedSince = last is not null && last.Version == quota.ResourceVersion ? last.UnchangedSince : steadyNow;
            _counted[quota.Key] = new LastCount(quota.ResourceVersion, unchangedSince, nextRelease);

            var hasReleased = last is null || now > last.NextRelease;
            return hasReleased ? TimeSpan.Zero : unchangedSince + MaxAge - steadyNow;
        }
    }

    private sealed record LastCount(string? Version, DateTimeOffset UnchangedSince, DateTimeOffset? NextRelease);
}
