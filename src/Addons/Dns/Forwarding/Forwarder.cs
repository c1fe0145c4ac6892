using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Dns.Logging;
using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Addons.Dns.Forwarding;

/// <summary>Forwards queries to the name servers of the node, and keeps the responses for as long as they are valid. Clients that ask the
/// same at the same time share one query, so even a loop of name servers cannot multiply it.</summary>
public sealed class Forwarder(IReadOnlyList<IPEndPoint> servers, INameServerClient client, TimeProvider time, ILogger log) : IDisposable
{
    public const int MaxConcurrent = 1000;

    /// <summary>A response over TCP can have 64 KiB.</summary>
    private const int MaxCachedBytes = 16 * 1024 * 1024;

    /// <summary>How long a query waits for all name servers together. By default, glibc's resolver waits twice for five seconds.</summary>
    internal static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>After this time without a response, the next server is asked too. CoreDNS also moves on after two seconds.</summary>
    private static readonly TimeSpan NextAttemptDelay = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan LoopCheckInterval = TimeSpan.FromSeconds(10);

    private readonly MemoryCache _cache = new(new MemoryCacheOptions { SizeLimit = MaxCachedBytes });
    private readonly ConcurrentDictionary<Key, Task<CachedResponse?>> _pending = new();
    private volatile Upstream _node = new(servers);

    /// <summary>Only this process knows the name. It is outside the cluster's domain, which a name server may well pass to the cluster.
    /// </summary>
    private readonly string _loopCheck = $"{Guid.NewGuid():N}.loop-check";

    private readonly record struct Key(Upstream Upstream, string Name, RecordType Type, bool IsExtended, bool WantsSignatures);

    public int CachedResponses => _cache.Count;

    /// <summary>How many queries were answered from the cache, how many were not, and how many exceeded the limit.</summary>
    public ForwarderCounts Counts { get; } = new();

    /// <returns>The response for the client, of any length.</returns>
    public Task<byte[]> AskAsync(Query query, CancellationToken cancellationToken) =>
        AskAsync(query, null, CacheRule.Default, cancellationToken);

    /// <param name="upstream">Null for the name servers of the node.</param>
    internal async Task<byte[]> AskAsync(Query query, Upstream? upstream, CacheRule cache, CancellationToken cancellationToken)
    {
        if (query.Name == _loopCheck)
            return ResponseWriter.Write(query, new Answer(ResponseCode.NoError, [DnsRecord.Text(_loopCheck, "mk-dns")]), 0, query.UdpLimit);
        var key = new Key(upstream ?? _node, query.Name, query.Type, query.IsExtended, query.WantsSignatures);
        var response = _cache.Get<CachedResponse>(key);
        var overdue = response is null ? TimeSpan.MaxValue : time.GetElapsedTime(response.Received) - cache.LifetimeOf(response);
        var isHit = overdue < TimeSpan.Zero;
        if (!isHit)
        {
            var stale = overdue < cache.StaleFor ? response : null;
            var asking = ResponseAsync(key, query, cache);
            var fresh = stale is not null && !cache.VerifiesStale ? null : await asking.WaitAsync(cancellationToken);
            response = IsGood(fresh) ? fresh : stale ?? fresh;
        }

        Counts.CountLookup(isHit, response?.IsDenial != false);
        return response?.For(query, time.GetElapsedTime(response.Received)) ?? ResponseWriter.Empty(query, ResponseCode.ServFail);
    }

    /// <summary>Replaces the name servers of the node. The responses of the former ones are no longer used.</summary>
    internal void Use(IReadOnlyList<IPEndPoint> others) => _node = new(others);

    /// <summary>Removes the servers that forward queries back to the DNS of this cluster. Such a server fails if the query reaches another
    /// replica, or none, so each server is asked until it has answered once.</summary>
    public async Task RefuseLoopsAsync(CancellationToken cancellationToken)
    {
        var query = Query.For(_loopCheck, RecordType.TXT);
        var unknown = _node.Servers.ToList();
        while (true)
        {
            foreach (var server in unknown.ToList())
            {
                using var limit = new CancellationTokenSource(Timeout, time);
                using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
                var response = await TryAskAsync(_node, server, query, either.Token);
                cancellationToken.ThrowIfCancellationRequested();
                if (!IsGood(response)) continue;
                unknown.Remove(server);
                if (!response.HasText) continue;
                log.LoopDetected(server.ToString());
                _node.Remove(server);
            }

            if (unknown.Count == 0) return;
            await Task.Delay(LoopCheckInterval, time, cancellationToken);
        }
    }

    public void Dispose() => _cache.Dispose();

    private Task<CachedResponse?> ResponseAsync(Key key, Query query, CacheRule cache)
    {
        if (_pending.TryGetValue(key, out var pending)) return pending;
        if (_pending.Count >= MaxConcurrent)
        {
            Counts.CountRejected();
            return Task.FromResult<CachedResponse?>(null);
        }

        var started = new TaskCompletionSource<CachedResponse?>(TaskCreationOptions.RunContinuationsAsynchronously);
        pending = _pending.GetOrAdd(key, started.Task);
        if (pending == started.Task) _ = CompleteAsync(key, query, cache, started);
        return pending;
    }

    private async Task CompleteAsync(Key key, Query query, CacheRule cache, TaskCompletionSource<CachedResponse?> started)
    {
        CachedResponse? response = null;
        try
        {
            response = await AskServersAsync(key.Upstream, query);
            if (response is not null && cache.LifetimeOf(response) is { Ticks: > 0 } lifetime)
            {
                var kept = lifetime + cache.StaleFor;
                _cache.Set(key, response, new MemoryCacheEntryOptions { Size = response.Size, AbsoluteExpirationRelativeToNow = kept });
            }
        }
        finally
        {
            _pending.TryRemove(key, out _);
            started.SetResult(response);
        }
    }

    /// <summary>Asks one server after another, and takes the first good response. Unlike CoreDNS, it goes on waiting for the earlier
    /// servers. A server that did not respond in time is asked last from then on.</summary>
    private async Task<CachedResponse?> AskServersAsync(Upstream upstream, Query query)
    {
        using var limit = new CancellationTokenSource(Timeout, time);
        var unasked = new Queue<IPEndPoint>(upstream.IsShuffled ? upstream.Servers.Shuffle() : upstream.Servers);
        var isOnlyServer = unasked.Count == 1;
        List<Task<CachedResponse?>> attempts = [];
        CachedResponse? result = null;
        while (!IsGood(result) && !limit.IsCancellationRequested && unasked.TryDequeue(out var server))
        {
            var attempt = TryAskAsync(upstream, server, query, limit.Token);
            attempts.Add(attempt);
            var first = Task.WhenAny(attempts);
            await ((Task)first.WaitAsync(NextAttemptDelay, time, limit.Token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (first.IsCompleted)
            {
                await TakeAsync(await first);
            }
            else if (isOnlyServer && attempts.Count == 1)
            {
                unasked.Enqueue(server); // the query or its response may have been lost
            }

            if (!attempt.IsCompleted || await attempt is null)
            {
                upstream.MoveToEnd(server);
            }
        }

        while (!IsGood(result) && attempts.Count > 0)
        {
            await TakeAsync(await Task.WhenAny(attempts));
        }

        if (attempts.Count > 0)
        {
            await limit.CancelAsync();
        }

        if (result is null && upstream.TakeWarning(time)) log.NoServerAnswers(ResolverFile.Describe(upstream.Servers));
        return result;

        async Task TakeAsync(Task<CachedResponse?> finished)
        {
            attempts.Remove(finished);
            result = await finished ?? result;
        }
    }

    private static bool IsGood([NotNullWhen(true)] CachedResponse? response) =>
        response is { Code: not (ResponseCode.ServFail or ResponseCode.Refused) };

    /// <returns>Null if the server fails, or the wait is cancelled.</returns>
    private async Task<CachedResponse?> TryAskAsync(Upstream upstream, IPEndPoint server, Query query, CancellationToken cancellationToken)
    {
        try
        {
            var packet = await (upstream.Client ?? client).AskAsync(server, query, cancellationToken);
            return ResponseReader.Records(packet, query.Question.Length) is { } records
                ? new CachedResponse(packet, records, time.GetTimestamp())
                : null;
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException or AuthenticationException)
        {
            log.NoAnswer(server.ToString(), e.Message);
            return null;
        }
    }
}

/// <summary>Counts what a <see cref="Forwarder"/> does.</summary>
public sealed class ForwarderCounts
{
    private readonly long[] _lookups = new long[4];
    private long _rejected;

    public long Rejected => Interlocked.Read(ref _rejected);

    internal long Lookups(bool isHit, bool isDenial) => Interlocked.Read(ref _lookups[IndexOf(isHit, isDenial)]);

    internal void CountLookup(bool isHit, bool isDenial) => Interlocked.Increment(ref _lookups[IndexOf(isHit, isDenial)]);

    internal void CountRejected() => Interlocked.Increment(ref _rejected);

    private static int IndexOf(bool isHit, bool isDenial) => (isHit ? 2 : 0) + (isDenial ? 1 : 0);
}
