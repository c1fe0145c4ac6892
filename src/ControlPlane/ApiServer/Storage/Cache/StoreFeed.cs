using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Grpc.Client;
using Mvccpb;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>This server's only watch on the store. It covers all keys and therefore every revision, so the server always knows up to which
/// revision its caches are current. One loop passes the changes to the caches in revision order. A broken stream is resumed at another
/// member from the same revision; if the store has compacted that revision in the meantime, all caches are reloaded.</summary>
public sealed class StoreFeed(StoreConnection connection, TimeProvider time, ILogger log)
{
    private static readonly ByteString AllKeys = ByteString.CopyFromUtf8("\0");
    private static readonly TimeSpan ShortestRetry = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Retry = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestRetry = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Stall = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TimeToRecover = TimeSpan.FromSeconds(15);

    private readonly Lock _gate = new();
    private readonly List<(long Revision, TaskCompletionSource Reached)> _waiters = [];
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile IClientStreamWriter<WatchRequest>? _stream;
    private volatile CancellationTokenSource? _following;
    private volatile string _ended = "it has not started";
    private long _lost = time.GetTimestamp();
    private bool _hasConnected;
    private long _missed;
    private long _revision;

    /// <summary>When the watch left a silent member; 0 once it has caught up again.</summary>
    private long _moved;

    /// <summary>All changes up to this revision have been passed on.</summary>
    public long Revision => Volatile.Read(ref _revision);

    /// <summary>Completes when a member of the store has reported its revision.</summary>
    public Task Started => _started.Task;

    public bool IsConnected => _stream is not null;

    /// <summary>For how long there has been no watch on the store; zero while there is one.</summary>
    public TimeSpan Absence => _stream is null ? time.GetElapsedTime(Interlocked.Read(ref _lost)) : TimeSpan.Zero;

    /// <summary>Why the last watch on the store ended.</summary>
    public string Ended => _ended;

    /// <summary>Whether the store has reported a revision whose changes have not arrived.</summary>
    public bool IsBehind => Revision < Volatile.Read(ref _missed);

    /// <summary>Receives all changes of one revision, on the feed's loop. There can be several: when a lease expires, all its keys are
    /// deleted at once.</summary>
    public required Action<IReadOnlyList<Event>> OnChange { get; init; }

    /// <summary>Awaited before changes are passed on, so it must take a short time.</summary>
    public Func<IReadOnlyList<Event>, ValueTask> BeforeChanges { get; init; } = _ => default;

    /// <summary>Called when changes were lost, with the revision up to which they are missing: what was derived from them must be read
    /// again.</summary>
    public required Action<long> OnGap { get; init; }

    /// <summary>If the next member accepts the watch and seems silent too, it is probably this server that is slow. Each further move would
    /// discard the changes that are on their way, so a busy server would never catch up.</summary>
    private bool IsRecovering => IsConnected && Volatile.Read(ref _moved) is > 0 and var at && time.GetElapsedTime(at) < TimeToRecover;

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        TimeSpan pause = Retry;
        long began = time.GetTimestamp();
        while (!cancellationToken.IsCancellationRequested)
        {
            StoreMember member = connection.Current;
            long before = Revision;
            try
            {
                if (!_started.Task.IsCompleted)
                    await StartAsync(member, cancellationToken);
                Lose(member, await FollowAsync(member, cancellationToken));
            }
            catch (RpcException e) when (!cancellationToken.IsCancellationRequested)
            {
                Lose(member, StoreErrors.Reason(e));
            }
            catch (Exception) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e)
            {
                // Any exception: without a watch the caches would become ever older.
                Lose(member, e.Message);
            }
            connection.Leave(member);
            pause = !_hasConnected ? PauseAtStart(time.GetElapsedTime(began)) : Revision > before ? Retry : pause;
            await Task.Delay(pause, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            pause = pause * 2 < LongestRetry ? pause * 2 : LongestRetry;
        }
    }

    /// <summary>Records that the store has reached a revision whose changes did not arrive in time.</summary>
    public void Missed(long told) => Volatile.Write(ref _missed, told);

    /// <summary>Waits for all changes up to a revision that the store has reported. If none arrive at all, the watch moves to another
    /// member: this one may hang, which would take long to detect otherwise.</summary>
    /// <returns>False if they did not arrive in time.</returns>
    public async Task<bool> CatchUpAsync(long told, TimeSpan patience, CancellationToken cancellationToken)
    {
        var (member, before) = (_following, Revision);
        if (await WaitForAsync(told, Stall, cancellationToken))
        {
            Volatile.Write(ref _moved, 0);
            return true;
        }
        if (Revision == before && ReferenceEquals(member, _following) && !IsRecovering)
        {
            Volatile.Write(ref _moved, time.GetTimestamp());
            Leave(member);
        }
        if (await WaitForAsync(told, patience, cancellationToken))
            return true;
        Missed(told);
        return false;
    }

    /// <summary>Waits until all changes up to a revision have been passed on.</summary>
    /// <returns>False if they did not arrive in time.</returns>
    public async Task<bool> WaitForAsync(long wanted, TimeSpan patience, CancellationToken cancellationToken)
    {
        if (Revision >= wanted)
            return true;
        var reached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (_revision >= wanted)
                return true;
            _waiters.Add((wanted, reached));
        }
        try
        {
            await reached.Task.WaitAsync(patience, time, cancellationToken);
            return true;
        }
        catch (TimeoutException)
        {
            return Revision >= wanted;
        }
        finally
        {
            lock (_gate)
                _waiters.RemoveAll(w => w.Reached == reached);
        }
    }

    /// <summary>The store often starts together with this server. A pause adds at most an eighth to the wait for it.</summary>
    private static TimeSpan PauseAtStart(TimeSpan waited) => new(Math.Clamp(waited.Ticks / 8, ShortestRetry.Ticks, LongestRetry.Ticks));

    private static void Leave(CancellationTokenSource? member)
    {
        try
        {
            member?.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The watch has just ended by itself.
        }
    }

    private void Lose(StoreMember member, string why)
    {
        if (!_hasConnected && why == _ended && Absence < Stall)
            return; // the first attempts follow each other too closely to log them all
        _ended = why;
        StorageLog.FeedEnded(log, member.Endpoint, why);
    }

    private async Task StartAsync(StoreMember member, CancellationToken cancellationToken)
    {
        var request = new RangeRequest { Key = AllKeys, CountOnly = true, Limit = 1, Serializable = true };
        DateTime deadline = (time.GetUtcNow() + Stall + Absence).UtcDateTime; // each attempt gives a slow member more time
        RangeResponse response = await member.Kv.RangeAsync(request, new CallOptions(null, deadline, cancellationToken));
        Advance(response.Header.Revision);
        _started.TrySetResult();
    }

    /// <returns>Why the watch ended.</returns>
    private async Task<string> FollowAsync(StoreMember member, CancellationToken end)
    {
        using var left = CancellationTokenSource.CreateLinkedTokenSource(end);
        _following = left;
        CancellationToken cancellation = left.Token;
        using AsyncDuplexStreamingCall<WatchRequest, WatchResponse> call = StoreConnection.OpenWatch(member, cancellation);
        await call.RequestStream.SendAsync(new WatchRequest
        {
            CreateRequest = new WatchCreateRequest
            {
                Key = AllKeys,
                RangeEnd = AllKeys,
                StartRevision = Revision + 1,
                ProgressNotify = true,
            },
        }, cancellation);
        try
        {
            while (await call.ResponseStream.MoveNext(cancellation))
            {
                WatchResponse response = call.ResponseStream.Current;
                if (response.Events.Count > 0)
                    connection.Health.Answered(); // only a quorum commits changes, so calls that time out have met a slow store
                else
                    connection.Health.Touch();
                if (response.Created && !response.Canceled)
                    Connected(call.RequestStream, member);
                if (response.Canceled)
                    return Cancelled(response);
                await BeforeChanges(response.Events);
                Take(response);
            }
            return "the stream ended";
        }
        finally
        {
            if (_stream is not null)
                Interlocked.Exchange(ref _lost, time.GetTimestamp());
            _stream = null;
        }
    }

    private void Connected(IClientStreamWriter<WatchRequest> requests, StoreMember member)
    {
        _stream = requests;
        _hasConnected = true;
        connection.Health.Answered(); // the member was asked to refuse without a leader
        StorageLog.FeedStarted(log, member.Endpoint, Revision);
    }

    private string Cancelled(WatchResponse response)
    {
        if (response.CompactRevision > Revision)
        {
            long present = Math.Max(response.Header.Revision, response.CompactRevision);
            StorageLog.FeedGap(log, Revision, response.CompactRevision);
            OnGap(present);
            Advance(present);
        }
        return response.CancelReason.Length > 0 ? response.CancelReason : "the store cancelled it";
    }

    private void Take(WatchResponse response)
    {
        foreach (IReadOnlyList<Event> changes in ByRevision(response.Events))
            OnChange(changes);
        if (response.Events.Count > 0)
            Advance(response.Events[^1].Kv.ModRevision);
        else if (!response.Created)
            Advance(response.Header.Revision);
    }

    private static IEnumerable<IReadOnlyList<Event>> ByRevision(IReadOnlyList<Event> changes)
    {
        int first = 0;
        for (int next = 1; next <= changes.Count; next++)
        {
            if (next < changes.Count && changes[next].Kv.ModRevision == changes[first].Kv.ModRevision)
                continue;
            yield return [.. changes.Skip(first).Take(next - first)];
            first = next;
        }
    }

    private void Advance(long to)
    {
        lock (_gate)
        {
            if (to <= _revision)
                return;
            Volatile.Write(ref _revision, to);
            for (int i = _waiters.Count - 1; i >= 0; i--)
                if (_waiters[i].Revision <= to)
                    _waiters[i].Reached.TrySetResult();
        }
    }
}
