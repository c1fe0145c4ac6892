using Grpc.Core;

namespace MiniKube.ControlPlane.ApiServer.Storage.Etcd;

/// <summary>What a call does in the store, which decides when it is sent to a second member, and how it fails.</summary>
public enum CallKind
{
    /// <summary>A read that a quorum confirms.</summary>
    Read,

    /// <summary>The same, but the cache cannot answer instead, so it waits for an election as long as a write does.</summary>
    ReadForWrite,

    /// <summary>A read that the member answers alone. It needs no leader, and its response does not show that there is a quorum.</summary>
    LocalRead,

    /// <summary>A write whose caller does not need to know whether a failed attempt was applied.</summary>
    RepeatableWrite,

    /// <summary>A write that fails with <see cref="UnconfirmedWriteException"/> if an attempt may have been applied.</summary>
    GuardedWrite,
}

/// <param name="IsFromFirstAttempt">Whether the response answers the first attempt, and not a later one.</param>
/// <param name="OthersMayHaveArrived">Whether another attempt may have reached the store too.</param>
public readonly record struct StoreAnswer<T>(T Response, bool IsFromFirstAttempt, bool OthersMayHaveArrived);

/// <summary>
/// One call to the store, with all its attempts. An attempt is never abandoned for being slow. While it is pending, its member is asked
/// whether it still works; if not, the next member gets an attempt too, and the first response wins. The store counts as down when every
/// member has been tried, and for a whole budget none has worked.
/// </summary>
/// <param name="budget">How long the call continues while no member works.</param>
internal sealed class StoreCall<T>(
    StoreConnection connection, CallKind kind, Func<StoreMember, CallOptions, AsyncUnaryCall<T>> send, TimeSpan budget, TimeProvider time)
{
    private readonly long _started = time.GetTimestamp();
    private readonly List<Attempt> _pending = [];

    /// <summary>The members that have had an attempt since the last pause.</summary>
    private readonly List<StoreMember> _round = [];

    private Attempt? _first;
    private bool _hasTriedAll;
    private long _budgetStarted;
    private bool _failureMayHaveArrived;

    /// <summary>The most informative failure so far.</summary>
    private RpcException? _failure;

    /// <summary>Whether a member has said that it has no leader since the last time that one worked.</summary>
    private bool _heardNoLeader;

    private bool MayHaveArrived => _failureMayHaveArrived || _pending.Count > 0;

    public async Task<StoreAnswer<T>> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            _first = SendTo(connection.Current);
            await WaitAsync(_first.Call.ResponseAsync, connection.CheckInterval, cancellationToken);
            while (true)
            {
                StoreAnswer<T>? answer = await TakeEndedAttemptsAsync();
                if (answer is not null)
                {
                    return answer.Value;
                }

                ThrowIfPastDeadline(cancellationToken);
                await ContinueAsync(cancellationToken);
            }
        }
        finally
        {
            foreach (Attempt attempt in _pending)
            {
                attempt.Call.Dispose();
            }
        }
    }

    /// <summary>Checks the members that have an attempt, tries another member if that is needed, and waits for a moment.</summary>
    private async Task ContinueAsync(CancellationToken cancellationToken)
    {
        // 1. Find out whether any pending attempt is with a member that works.
        Task<bool> checking = CheckMembersAsync();
        await WaitAsync(Task.WhenAny(AnyAttemptAsync(), checking), Timeout.InfiniteTimeSpan, cancellationToken);
        if (!checking.IsCompleted || HasEndedAttempt())
        {
            return;
        }

        bool anyWorks = await checking;
        if (anyWorks)
        {
            _budgetStarted = time.GetTimestamp();
            _heardNoLeader = false;
        }

        // 2. Try another member. A second read does no harm, so a read does not depend on one slow member.
        bool isRead = kind is CallKind.Read or CallKind.ReadForWrite or CallKind.LocalRead;
        if (!anyWorks || (isRead && time.GetElapsedTime(_pending[^1].Started) >= connection.AttemptTimeout))
        {
            await TryNextMemberAsync(cancellationToken);
        }

        // 3. Wait for a response until the next check.
        if (_pending.Count > 0)
        {
            await WaitAsync(AnyAttemptAsync(), connection.CheckInterval, cancellationToken);
        }
    }

    private async Task<bool> CheckMembersAsync()
    {
        MemberState[] states = await Task.WhenAll(_pending.Select(attempt => attempt.Member.Probe.CheckAsync()));
        if (kind == CallKind.LocalRead)
        {
            return states.Any(state => state is MemberState.Working or MemberState.Leaderless);
        }

        if (states.Contains(MemberState.Leaderless))
        {
            NoteFailure(StoreErrors.NoLeader());
        }

        return states.Contains(MemberState.Working);
    }

    private async Task TryNextMemberAsync(CancellationToken cancellationToken)
    {
        if (_pending.Count > 0)
        {
            connection.Leave(_pending[^1].Member);
        }

        StoreMember? next = NextMember();
        if (next is null)
        {
            _hasTriedAll = true;
            ThrowIfStoreIsDown();
            await connection.PauseAsync(cancellationToken);
            _round.Clear();
            next = NextMember();
        }

        if (next is not null && !HasEndedAttempt() && !cancellationToken.IsCancellationRequested)
        {
            SendTo(next);
        }
    }

    private StoreMember? NextMember() =>
        connection.MembersInOrder().FirstOrDefault(member => !_round.Contains(member) && !_pending.Exists(a => a.Member == member));

    private Attempt SendTo(StoreMember member)
    {
        var attempt = new Attempt(member, send(member, StoreConnection.Options(kind)), time.GetTimestamp());
        _pending.Add(attempt);
        _round.Add(member);

        // Each member gets a whole budget for its first attempt.
        if (!_hasTriedAll)
        {
            _budgetStarted = attempt.Started;
        }

        return attempt;
    }

    /// <returns>The first response, or null if there is none yet.</returns>
    private async ValueTask<StoreAnswer<T>?> TakeEndedAttemptsAsync()
    {
        while (_pending.Find(static a => a.Call.ResponseAsync.IsCompleted) is { } attempt)
        {
            _pending.Remove(attempt);
            using AsyncUnaryCall<T> call = attempt.Call;
            try
            {
                T response = await call;
                NoteAnswer(attempt);
                return new StoreAnswer<T>(response, attempt == _first, MayHaveArrived);
            }
            catch (RpcException e) when (StoreErrors.IsTransient(e))
            {
                _failureMayHaveArrived |= StoreErrors.MayHaveArrived(e);
                NoteFailure(e);
                connection.Leave(attempt.Member);
            }
            catch (RpcException e)
            {
                NoteAnswer(attempt);
                throw ForCaller(e);
            }
        }

        return null;
    }

    private void NoteAnswer(Attempt attempt)
    {
        if (kind == CallKind.LocalRead)
        {
            return;
        }

        connection.Health.Answered();
        if (_round.Count > 1 || _hasTriedAll)
        {
            connection.Use(attempt.Member);
        }
    }

    private void NoteFailure(RpcException failure)
    {
        _heardNoLeader |= StoreErrors.IsNoLeader(failure);
        if (_failure is null || StoreErrors.SaysMore(failure, _failure))
        {
            _failure = failure;
        }
    }

    /// <summary>Silence alone does not prove an outage. The connection to a member that hangs is closed by its pings.</summary>
    private void ThrowIfStoreIsDown()
    {
        bool isProved = _pending.Count == 0 || _heardNoLeader;
        bool isKnown = connection.Health.Down is not null && _pending.Count == 0;
        bool isBudgetSpent = time.GetElapsedTime(_budgetStarted) >= budget;
        if (_failure is null || !isProved || !(isKnown || isBudgetSpent))
        {
            return;
        }

        connection.Health.GaveUp(_failure);
        throw ForCaller(new RpcException(_failure.Status, _failure.Trailers));
    }

    private void ThrowIfPastDeadline(CancellationToken cancellationToken)
    {
        bool isUnconfirmed = kind == CallKind.GuardedWrite && MayHaveArrived;
        if (!isUnconfirmed)
        {
            cancellationToken.ThrowIfCancellationRequested();
        }

        if (cancellationToken.IsCancellationRequested || time.GetElapsedTime(_started) >= StoreConnection.MaxWait)
        {
            throw ForCaller(new RpcException(new Status(StatusCode.DeadlineExceeded, "")));
        }
    }

    private RpcException ForCaller(RpcException failure) =>
        kind == CallKind.GuardedWrite && MayHaveArrived ? new UnconfirmedWriteException(failure) : failure;

    private bool HasEndedAttempt() => _pending.Exists(static a => a.Call.ResponseAsync.IsCompleted);

    /// <summary>Completes when a pending attempt ends; at once if there is none.</summary>
    private Task AnyAttemptAsync() => _pending.Count == 0 ? Task.CompletedTask : Task.WhenAny(_pending.Select(a => a.Call.ResponseAsync));

    /// <summary>Waits until the task has ended in any way, the time has passed, or the caller has cancelled.</summary>
    private async Task WaitAsync(Task task, TimeSpan limit, CancellationToken cancellationToken) =>
        await task.WaitAsync(limit, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private sealed record Attempt(StoreMember Member, AsyncUnaryCall<T> Call, long Started);
}
