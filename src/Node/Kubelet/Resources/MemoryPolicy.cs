using System.Globalization;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Resources;

/// <summary>The swap and the throttling of containers, which only cgroup v2 has. By default, containers have neither.</summary>
public sealed record MemoryPolicy
{
    public static MemoryPolicy Default { get; } = new();

    /// <summary>Whether <c>memorySwap.swapBehavior</c> is <c>LimitedSwap</c>.</summary>
    public bool HasLimitedSwap { get; init; }

    /// <summary>Where between its request and its limit a container is throttled. Null if it is not.</summary>
    public double? ThrottlingFactor { get; init; }

    public long NodeSwapBytes { get; init; }

    public long AllocatableBytes { get; init; }

    /// <summary>The value of <c>memory.swap.max</c>. A container of a Burstable pod gets the share of the swap that it requests of
    /// the memory.</summary>
    internal long SwapOf(Pod pod, Container container, long nodeMemoryBytes)
    {
        var (request, limit) = MemoryOf(container);
        if (!HasLimitedSwap || CriticalPod.Is(pod) || QosClass.Of(pod) != QosClass.Burstable)
            return 0;

        return request == limit || request > nodeMemoryBytes ? 0 : (long)((double)request / nodeMemoryBytes * NodeSwapBytes);
    }

    /// <summary>The value of <c>memory.high</c>, or null if the container is not throttled.</summary>
    internal string? ThrottleOf(Pod pod, Container container)
    {
        var (request, limit) = MemoryOf(container);
        var sharesLimitOfPod = limit == 0 && Amount.Units(pod.Spec?.Resources?.Limits, "memory") > 0;
        if (ThrottlingFactor is not { } factor || sharesLimitOfPod)
            return null;

        var ceiling = limit > 0 ? limit : AllocatableBytes;
        var pages = (long)((request + ((ceiling - request) * factor)) / Environment.SystemPageSize);
        var high = pages * Environment.SystemPageSize;
        // A resize must be able to lift the throttle, so its absence is written too.
        return high > request ? high.ToString(CultureInfo.InvariantCulture) : "max";
    }

    private static (long Request, long Limit) MemoryOf(Container container) =>
        (Amount.Units(container.Resources?.Requests, "memory") ?? 0, Amount.Units(container.Resources?.Limits, "memory") ?? 0);
}
