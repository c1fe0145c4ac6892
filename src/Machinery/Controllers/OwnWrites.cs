using System.Globalization;
using System.Text.Json;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Machinery.Controllers;

/// <summary>Holds back a key until the caches show what its last reconcile has written. It keeps one revision for each key and resource,
/// and only until the cache has reached it.</summary>
internal sealed class OwnWrites
{
    /// <summary>How often the store's revision is read while a key waits.</summary>
    internal static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Dictionary<ResourceType, Action<long, Action>> _caches = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<string, Unseen> _unseen = new(StringComparer.Ordinal);
    private readonly AsyncLocal<Unseen?> _current = new();
    private readonly Channel<bool> _skipped =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private readonly KubeClient _client;
    private readonly Action<string> _enqueue;
    private readonly Counter _skips;

    /// <param name="client">The client whose writes are waited for.</param>
    public OwnWrites(KubeClient client, Action<string> enqueue, Counter skips)
    {
        (_client, _enqueue, _skips) = (client, enqueue, skips);
        client.Written += Record;
    }

    /// <summary>Call this before the controller runs.</summary>
    public void Track<T>(SharedInformer<T> informer)
        where T : class, IKubeObject => _caches[_client.Resource<T>().Type] = informer.WhenReached;

    /// <summary>Reconciles the key, unless a cache is behind its writes. In that case it is enqueued when the caches have caught up.
    /// </summary>
    /// <returns>False if the key was skipped.</returns>
    public async Task<bool> TryReconcileAsync(string key, Func<string, CancellationToken, Task> reconcile,
        CancellationToken cancellationToken)
    {
        if (Skip(key)) return false;
        var writes = _current.Value = new Unseen(key);
        try
        {
            await reconcile(key, cancellationToken);
            return true;
        }
        finally
        {
            Await(writes);
        }
    }

    /// <summary>Unlike Kubernetes, this ends the wait for writes that a restore of the store has undone. Their revisions are ahead of the
    /// store. If the store has passed them again, the next bookmark of the watch ends the wait.</summary>
    public async Task RunAsync(TimeProvider time, ILogger log, CancellationToken cancellationToken)
    {
        await foreach (var _ in _skipped.Reader.ReadAllAsync(cancellationToken))
        {
            await Task.Delay(CheckPeriod, time, cancellationToken);
            foreach (var type in _caches.Keys) await ForgetUndoneAsync(type, log, cancellationToken);
        }
    }

    private static long? Revision(string version) =>
        long.TryParse(version, NumberStyles.None, CultureInfo.InvariantCulture, out var revision) ? revision : null;

    private bool Skip(string key)
    {
        ResourceType[] behind;
        lock (_gate)
        {
            if (!_unseen.TryGetValue(key, out var writes)) return false;
            writes.IsSkipped = true;
            behind = [.. writes.Revisions.Keys];
        }

        foreach (var type in behind) _skips.With(type.Group, type.Plural).Add(1);
        _skipped.Writer.TryWrite(true);
        return true;
    }

    private void Record(ResourceType type, IKubeObject written)
    {
        if (_current.Value is not { } writes || !_caches.ContainsKey(type) || Revision(written.ResourceVersion) is not { } revision) return;
        lock (_gate)
        {
            if (!writes.IsComplete) writes.Revisions[type] = Math.Max(revision, writes.Revisions.GetValueOrDefault(type));
        }
    }

    private void Await(Unseen writes)
    {
        KeyValuePair<ResourceType, long>[] revisions;
        lock (_gate)
        {
            writes.IsComplete = true;
            revisions = [.. writes.Revisions];
            if (revisions.Length > 0) _unseen[writes.Key] = writes;
        }

        foreach (var (type, revision) in revisions) _caches[type](revision, () => Settle(writes, type));
    }

    private void Settle(Unseen writes, ResourceType type)
    {
        lock (_gate)
        {
            if (!writes.Revisions.Remove(type) || writes.Revisions.Count > 0) return;
            _unseen.Remove(writes.Key);
            if (!writes.IsSkipped) return;
        }

        _enqueue(writes.Key);
    }

    private async Task ForgetUndoneAsync(ResourceType type, ILogger log, CancellationToken cancellationToken)
    {
        // These are collected first, because a later write is ahead of the answer too.
        List<(Unseen Writes, long Revision)> waiting;
        lock (_gate)
            waiting = [.. _unseen.Values.Where(w => w.IsSkipped && w.Revisions.ContainsKey(type)).Select(w => (w, w.Revisions[type]))];
        if (waiting.Count == 0) return;
        _skipped.Writer.TryWrite(true);
        try
        {
            var list = await _client.Metadata(type).ListAsync(null, new ListOptions { Limit = 1 }, cancellationToken);
            var current = Revision(list.ResourceVersion);
            foreach (var (writes, _) in waiting.Where(w => w.Revision > current)) Settle(writes, type);
        }
        catch (Exception e) when (e is StatusException or HttpRequestException or IOException or JsonException)
        {
            ControllersLog.RevisionUnknown(log, type.Plural, e.Message);
        }
    }

    /// <summary>The writes of one reconcile that the caches do not show yet.</summary>
    private sealed class Unseen(string key)
    {
        public string Key => key;

        public Dictionary<ResourceType, long> Revisions { get; } = new(ReferenceEqualityComparer.Instance);

        /// <summary>Whether the reconcile has ended. Work that it has started can write later, and is not waited for.</summary>
        public bool IsComplete { get; set; }

        public bool IsSkipped { get; set; }
    }
}
