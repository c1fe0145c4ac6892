using System.Net.Sockets;
using Etcdserverpb;
using Grpc.Core;
using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.ApiServer.Storage.Etcd;

/// <summary>Calls the store through one of its members, and through the next one if that fails. A call that no member answers within its
/// budget throws the most informative <see cref="RpcException"/>. While the store is known to be down, calls try each member only
/// once.</summary>
public sealed class StoreConnection : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan QuickAttempt = TimeSpan.FromMilliseconds(400);

    /// <summary>Makes a member that has no leader refuse calls instead of waiting for one.</summary>
    private static readonly Metadata RequireLeader = new() { { "hasleader", "true" } };

    private readonly StoreOptions _options;
    private readonly TimeProvider _time;

    /// <summary>The configured members, followed by the discovered ones.</summary>
    private volatile StoreMember[] _members;
    private StoreMember[] _retired = [];
    private StoreMember _current;

    public StoreConnection(StoreOptions options, TimeProvider time, int start = 0)
    {
        _options = options;
        _time = time;
        Health = new StoreHealth(time);
        Configured = _members = StoreMember.All(options, time);
        _current = _members[start % _members.Length];
    }

    public StoreHealth Health { get; }

    /// <summary>The member in use.</summary>
    public StoreMember Current => Volatile.Read(ref _current);

    /// <summary>Those of <see cref="StoreOptions.Servers"/>.</summary>
    internal IReadOnlyList<StoreMember> Configured { get; }

    /// <param name="budget">The time for all attempts together.</param>
    /// <param name="isLocal">The member responds without asking the others, so it needs no leader, and its response does not show that
    /// there is a quorum.</param>
    /// <returns>The response, and whether an earlier attempt may have reached the store too.</returns>
    /// <exception cref="OperationCanceledException">The caller cancelled the call.</exception>
    /// <exception cref="UnconfirmedWriteException">A write has failed, but one of its attempts may have reached the store.</exception>
    public async Task<(T Response, bool Retried)> CallAsync<T>(Func<StoreMember, CallOptions, AsyncUnaryCall<T>> call, TimeSpan budget,
        CancellationToken cancellationToken, bool isLocal = false, bool isWrite = false)
    {
        long start = _time.GetTimestamp();
        bool ambiguous = false;
        RpcException? telling = null; // the most informative failure so far
        for (int attempt = 1; ; attempt++)
        {
            bool down = Health.Down is not null;
            StoreMember member = Current;
            TimeSpan left = budget - _time.GetElapsedTime(start);
            TimeSpan patience = down ? QuickAttempt : Min(_options.AttemptTimeout, left);
            try
            {
                using AsyncUnaryCall<T> running = call(member, Options(patience, isLocal, cancellationToken));
                T response = await running;
                if (!isLocal)
                    Health.Answered();
                return (response, ambiguous);
            }
            catch (RpcException e) when (cancellationToken.IsCancellationRequested)
            {
                throw new OperationCanceledException(e.Message, e, cancellationToken);
            }
            catch (RpcException e) when (StoreErrors.IsTransient(e))
            {
                ambiguous |= MayHaveArrived(e);
                telling = telling is null || StoreErrors.SaysMore(e, telling) ? e : telling;
                Leave(member);
                bool exhausted = down ? attempt >= _members.Length : _time.GetElapsedTime(start) + Pause >= budget;
                if (exhausted)
                {
                    Health.GaveUp(telling);
                    throw isWrite && ambiguous
                        ? new UnconfirmedWriteException(telling)
                        : new RpcException(telling.Status, telling.Trailers);
                }
                if (attempt % _members.Length == 0)
                    await PauseAsync(cancellationToken);
            }
            catch (RpcException e)
            {
                if (!isLocal)
                    Health.Answered();
                if (isWrite && ambiguous)
                    throw new UnconfirmedWriteException(e);
                throw;
            }
        }
    }

    /// <summary>Opens a watch stream to a member.</summary>
    /// <param name="deadline">When it ends; null for never.</param>
    public static AsyncDuplexStreamingCall<WatchRequest, WatchResponse> OpenWatch(StoreMember member, CancellationToken cancellationToken,
        DateTime? deadline = null) =>
            member.Watch.Watch(new CallOptions(RequireLeader, deadline, cancellationToken));

    /// <summary>Makes the next member the current one, if this one still is.</summary>
    public void Leave(StoreMember member)
    {
        StoreMember[] members = _members;
        Interlocked.CompareExchange(ref _current, members[(Array.IndexOf(members, member) + 1) % members.Length], member);
    }

    internal void Use(StoreMember member) => Volatile.Write(ref _current, member);

    /// <summary>Replaces the discovered members. Those that are dropped are closed by the next call, because a request may be about to use
    /// one. Not for concurrent callers.</summary>
    /// <returns>Whether they have changed.</returns>
    internal bool Discover(IEnumerable<string> endpoints)
    {
        StoreMember[] before = _members;
        StoreMember[] members =
        [
            .. Configured,
            .. endpoints.Except(_options.Servers).Select(endpoint => Array.Find(before, m => m.Endpoint == endpoint)
                ?? StoreMember.All(_options with { Servers = [endpoint] }, _time)[0]),
        ];
        _members = members;
        if (!members.Contains(Current))
            Use(members[0]);
        foreach (StoreMember member in _retired)
            member.Dispose();
        _retired = [.. before.Except(members)];
        return !members.SequenceEqual(before);
    }

    public void Dispose()
    {
        foreach (StoreMember member in _members.Concat(_retired))
            member.Dispose();
    }

    internal CallOptions Options(TimeSpan patience, bool isLocal, CancellationToken cancellationToken) =>
        new(isLocal ? null : Headers(), (_time.GetUtcNow() + patience).UtcDateTime, cancellationToken);

    /// <summary>While the store is starting, the pause ends as soon as another call or the watch reaches it.</summary>
    private Task PauseAsync(CancellationToken cancellationToken)
    {
        var pause = Task.Delay(Pause, _time, cancellationToken);
        return Health.FirstAnswer.IsCompleted ? pause : Task.WhenAny(pause, Health.FirstAnswer).Unwrap();
    }

    private static Metadata Headers() =>
        TraceStep.Current is { } step ? [.. RequireLeader, new(Tracer.Header, step.Propagate())] : RequireLeader;

    private static bool MayHaveArrived(RpcException e) => e.StatusCode != StatusCode.Unavailable ? !StoreErrors.IsFromLearner(e)
        : !(e.Status.Detail.Contains("no leader", StringComparison.Ordinal)
            || e.Status.DebugException?.GetBaseException() is SocketException { SocketErrorCode: SocketError.ConnectionRefused });

    private static TimeSpan Min(TimeSpan a, TimeSpan b) => a < b ? a : b > TimeSpan.Zero ? b : TimeSpan.FromMilliseconds(1);
}
