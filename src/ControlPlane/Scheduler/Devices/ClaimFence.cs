using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Scheduler.Logging;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.Scheduler.Devices;

/// <summary>Decides the outcome of allocations that may still be on their way to the store: our own that got no answer, and those of an
/// earlier leader. Each is conditional on a version of its claim that has the finalizer and no allocation. Removing the finalizer is
/// conditional on the same version, so only one of the two writes succeeds. Unlike Kubernetes, the devices stay held until then.</summary>
internal sealed class ClaimFence(ResourceClient<ResourceClaim> claims, ClaimCache cache, TimeProvider time, ILogger log)
{
    private const int MaxRequests = 16;

    /// <summary>The API server's default timeout. If a webhook keeps a claim from changing, this is how long the fence waits.</summary>
    private static readonly TimeSpan MaxWriteDelay = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(1);

    // It is bounded by the number of claims, because each has one pending allocation at most.
    private readonly Channel<PendingAllocation> _inDoubt = Channel.CreateUnbounded<PendingAllocation>();

    public static bool HasFinalizer(ResourceClaim claim) => claim.Metadata?.Finalizers?.Contains(DeviceClaims.Finalizer) == true;

    public static ResourceClaim WithFinalizer(ResourceClaim claim) =>
        claim with { Metadata = claim.Metadata! with { Finalizers = [.. claim.Metadata.Finalizers ?? [], DeviceClaims.Finalizer] } };

    public static ResourceClaim WithoutFinalizer(ResourceClaim claim) => claim with
    {
        Metadata = claim.Metadata! with { Finalizers = [.. (claim.Metadata.Finalizers ?? []).Where(f => f != DeviceClaims.Finalizer)] },
    };

    /// <summary>Releases the hold on the devices as soon as that is safe.</summary>
    public void Abandon(PendingAllocation pending)
    {
        if (pending.Sent is null || pending.IsSettled) cache.Release(pending);
        else _inDoubt.Writer.TryWrite(pending);
    }

    /// <summary>Settles abandoned allocations until cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(_inDoubt.Reader.ReadAllAsync(cancellationToken), Limit(cancellationToken), async (pending, token) =>
        {
            await SettleAsync(pending.Sent!, time.GetTimestamp(), token);
            cache.Release(pending);
        });

    /// <summary>Call it after a consistent list. When it ends, the cache has all that earlier leaders will ever allocate.</summary>
    public Task TakeOverAsync(CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        return Parallel.ForEachAsync(cache.List().Where(c => HasFinalizer(c) && c.Status?.Allocation is null), Limit(cancellationToken),
            (claim, token) => SettleAsync(claim, began, token));
    }

    private static ParallelOptions Limit(CancellationToken cancellationToken) =>
        new() { MaxDegreeOfParallelism = MaxRequests, CancellationToken = cancellationToken };

    private async ValueTask SettleAsync(ResourceClaim claim, long since, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                var isOverdue = time.GetElapsedTime(since) > MaxWriteDelay;
                if (!isOverdue) await TryChangeAsync(claim, cancellationToken);
                if (await claims.FindAsync(claim.Namespace, claim.Name, cancellationToken) is not { } current) return;
                if (ClaimCache.VersionOf(cache.Observe(current)) > ClaimCache.VersionOf(claim) || isOverdue) return;
            }
            catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
            {
                SchedulerLog.AllocationInDoubt(log, claim.Key, e.Message);
            }

            await Task.Delay(RetryPeriod, time, cancellationToken);
        }
    }

    private async Task TryChangeAsync(ResourceClaim claim, CancellationToken cancellationToken)
    {
        try
        {
            await claims.UpdateAsync(WithoutFinalizer(claim), cancellationToken);
        }
        catch (StatusException e) when (e.IsConflict || e.IsNotFound)
        {
            // Another write was first.
        }
    }
}
