using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.Scheduler.Devices;

/// <summary>Whether a pod can use a claim that is allocated.</summary>
internal static class ClaimUse
{
    public static bool IsAvailableOn(ResourceClaim claim, Node node) =>
        claim.Status?.Allocation?.NodeSelector is not { } selector || selector.NodeSelectorTerms.Any(t => t.Matches(node));

    /// <summary>Null if the claim is reserved for the pod, or has room for it.</summary>
    public static string? WhyFull(ResourceClaim claim, Pod pod) =>
        claim.Status?.ReservedFor?.Count >= DeviceClaims.MaxConsumers && !DeviceClaims.IsReservedFor(claim, pod)
            ? "resourceclaim in use"
            : null;

    public static bool HasBindingConditions(AllocationResult? allocation) =>
        allocation?.Devices?.Results?.Any(r => r.BindingConditions is { Count: > 0 }) == true;

    /// <summary>Compares the binding conditions of the claim's devices with what their drivers report.</summary>
    /// <param name="timeout">Counts from the allocation, so a new leader does not start it again.</param>
    public static BindingProgress Progress(ResourceClaim claim, TimeSpan timeout, DateTimeOffset now)
    {
        string? missing = null;
        foreach (var device in claim.Status?.Allocation?.Devices?.Results ?? [])
        {
            if (device.BindingConditions is not { Count: > 0 } needed) continue;
            var met = (claim.Status!.Devices ?? [])
                .Where(d => (d.Driver, d.Pool, d.Device) == (device.Driver, device.Pool, device.Device))
                .Where(d => d.ShareID is null || d.ShareID == device.ShareID)
                .SelectMany(d => d.Conditions ?? []).Where(c => c.Status == "True").ToList();
            if (met.Find(c => device.BindingFailureConditions?.Contains(c.Type) == true) is { } failed)
                return new($"device binding failed: claim={claim.Name}, reason={failed.Reason}, message=\"{failed.Message}\"", null);
            if (needed.Except(met.Select(c => c.Type)).FirstOrDefault() is { } type) missing ??= $"device={device.Device}, pending={type}";
        }

        if (missing is null) return default;
        var left = (claim.Status!.Allocation!.AllocationTimestamp?.Value ?? now) + timeout - now;
        return left > TimeSpan.Zero ? new(null, left) : new($"device binding timeout: claim={claim.Name}, {missing}", null);
    }
}

/// <summary>The devices are ready if both members are null.</summary>
/// <param name="Left">How much longer the drivers may take.</param>
internal readonly record struct BindingProgress(string? Failure, TimeSpan? Left);
