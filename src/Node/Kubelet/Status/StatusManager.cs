using System.Collections.Concurrent;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Status;

/// <summary>Brings the statuses that pod workers publish to the API server: the last one per pod, retried until it is there,
/// and takes pods out of the API that are being deleted and have ended.</summary>
/// <param name="order">Decides whose status is written next.</param>
public sealed class StatusManager(KubeClient client, IQueueOrder<(string Namespace, string Uid)> order, TimeProvider time, ILogger log,
    Action<Pod, PodStatus>? published = null) : IStatusSink
{
    private readonly ConcurrentDictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private readonly WorkQueue<(string Namespace, string Uid)> _queue =
        new(order, time, new RetryBackoff(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(10))) { Name = "pod_status" };

    /// <param name="Known">The pod as the API server last showed it to us.</param>
    private sealed record Entry(Pod Known, PodStatus Wanted, bool Deletable, bool IsSent);

    public void Publish(Pod pod, PodStatus status, bool deletable, bool isRemoved = false)
    {
        var isSent = !isRemoved && !StaticManifest.IsStatic(pod);
        var unchanged = _entries.TryGetValue(pod.Uid, out var before) && ReferenceEquals(before.Known, pod) && before.Deletable == deletable
            && before.IsSent == isSent && ApiJson.Serialize(before.Wanted).AsSpan().SequenceEqual(ApiJson.Serialize(status));
        if (unchanged) return;
        _entries[pod.Uid] = new Entry(pod, status, deletable, isSent);
        published?.Invoke(pod, status);
        _queue.Add((pod.Namespace, pod.Uid));
    }

    public PodStatus? Latest(string podUid) => _entries.TryGetValue(podUid, out var entry) ? entry.Wanted : null;

    /// <summary>Whether the API server has all statuses.</summary>
    public bool IsAllWritten => _entries.Values.All(e => !e.IsSent || StatusPatch.Between(e.Known, e.Wanted) is null);

    public void Forget(string podUid) => _entries.TryRemove(podUid, out _);

    /// <summary>Writes until cancelled. Failures are retried with growing pauses.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        ReconcileLoop.RunAsync(_queue, workers: 4, (key, stop) => WriteAsync(key.Uid, stop), log, cancellationToken);

    private async Task WriteAsync(string uid, CancellationToken cancellationToken)
    {
        if (!_entries.TryGetValue(uid, out var entry) || !entry.IsSent) return;
        try
        {
            if (StatusPatch.Between(entry.Known, entry.Wanted) is { } patch)
            {
                var fresh = await client.Resource<Pod>().PatchAsync(entry.Known.Namespace, entry.Known.Name, PatchKind.StrategicMerge,
                    patch, "status", cancellationToken);
                if (fresh.Uid != uid) return;
                Learn(uid, entry, fresh);
            }
            if (entry.Deletable && entry.Known.IsBeingDeleted) await DeleteAsync(entry.Known, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            log.StatusRefused(entry.Known.Key, e.Message);
        }
        catch (StatusException e) when (e.IsInvalid)
        {
            // The stored status can be newer than the known one, if the response to a write was lost. The retry must start from it.
            var stored = await client.Resource<Pod>().GetAsync(entry.Known.Namespace, entry.Known.Name, cancellationToken);
            if (stored.Uid == uid) Learn(uid, entry, stored);
            throw;
        }
    }

    // What the server answered is what the next patch is made against, unless the watch has brought something newer meanwhile.
    private void Learn(string uid, Entry entry, Pod fresh)
    {
        if (!_entries.TryGetValue(uid, out var now)) return;
        if (ReferenceEquals(now.Known, entry.Known)) _entries.TryUpdate(uid, now with { Known = fresh }, now);
    }

    private Task DeleteAsync(Pod pod, CancellationToken cancellationToken) =>
        client.Resource<Pod>().DeleteAsync(pod.Namespace, pod.Name, new DeleteOptions
        {
            GracePeriodSeconds = 0,
            Preconditions = new Preconditions { Uid = pod.Uid },
        }, cancellationToken);
}
