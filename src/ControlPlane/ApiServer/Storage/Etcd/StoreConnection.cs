using Etcdserverpb;
using Grpc.Core;
using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.ApiServer.Storage.Etcd;

/// <summary>The members of the store, and which of them is in use. <see cref="StoreCall{T}"/> decides when a call goes to another member.
/// </summary>
public sealed class StoreConnection : IDisposable
{
    /// <summary>The limit of a call whose caller has no earlier deadline. It is the default limit of a write request.</summary>
    internal static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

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
        Configured = _members = StoreMember.All(options, Health, time);
        _current = _members[start % _members.Length];
    }

    public StoreHealth Health { get; }

    /// <summary>The member in use.</summary>
    public StoreMember Current => Volatile.Read(ref _current);

    /// <summary>Those of <see cref="StoreOptions.Servers"/>.</summary>
    internal IReadOnlyList<StoreMember> Configured { get; }

    internal TimeSpan AttemptTimeout => _options.AttemptTimeout;

    /// <summary>How often a member with a pending call is asked whether it still works.</summary>
    internal TimeSpan CheckInterval => _options.AttemptTimeout / 4;

    /// <summary>Makes a call, and waits for as long as a member works on it. While the store is known to be down, the call fails at once,
    /// and is not sent.</summary>
    /// <exception cref="OperationCanceledException">The caller cancelled the call.</exception>
    /// <exception cref="UnconfirmedWriteException">A guarded write has failed or was cancelled, but it may have reached the store.
    /// </exception>
    /// <exception cref="RpcException">The store has refused the call, or is down.</exception>
    public async Task<StoreAnswer<T>> CallAsync<T>(CallKind kind, Func<StoreMember, CallOptions, AsyncUnaryCall<T>> send,
        CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (kind != CallKind.LocalRead && Health.Outage is { } outage && !await TryFindWorkingMemberAsync(cancellationToken))
            throw new RpcException(outage.Status, outage.Trailers);

        TimeSpan budget = kind is CallKind.Read or CallKind.LocalRead ? _options.ReadBudget : _options.WriteBudget;
        return await new StoreCall<T>(this, kind, send, budget, _time).RunAsync(cancellationToken);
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
                ?? StoreMember.All(_options with { Servers = [endpoint] }, Health, _time)[0]),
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

    internal static CallOptions Options(CallKind kind) => new(kind == CallKind.LocalRead ? null : Headers());

    /// <summary>All members, beginning with the current one.</summary>
    internal IEnumerable<StoreMember> MembersInOrder()
    {
        StoreMember[] members = _members;
        int current = Math.Max(0, Array.IndexOf(members, Current));
        return members.Skip(current).Concat(members.Take(current));
    }

    /// <summary>While the store is starting, the pause ends as soon as another call or the watch reaches it. Never throws.</summary>
    internal Task PauseAsync(CancellationToken cancellationToken)
    {
        var pause = Task.Delay(Pause, _time, cancellationToken);
        return Health.FirstAnswer.IsCompleted ? Task.WhenAny(pause) : Task.WhenAny(pause, Health.FirstAnswer);
    }

    private static Metadata Headers() =>
        TraceStep.Current is { } step ? [.. RequireLeader, new(Tracer.Header, step.Propagate())] : RequireLeader;

    /// <summary>Asks all members at once, and uses the first one that works.</summary>
    private async Task<bool> TryFindWorkingMemberAsync(CancellationToken cancellationToken)
    {
        IEnumerable<Task<StoreMember?>> checks =
            _members.Select(async member => await member.Probe.CheckAsync() == MemberState.Working ? member : null);
        await foreach (Task<StoreMember?> check in Task.WhenEach(checks).WithCancellation(cancellationToken))
        {
            if (await check is { } member)
            {
                Use(member);
                return true;
            }
        }
        return false;
    }
}
