using System.Runtime.CompilerServices;
using Etcdserverpb;
using Google.Protobuf;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Auth;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.ControlPlane.Store.Space;
using MiniKube.ControlPlane.Store.State;
using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.Store.Services;

/// <summary>What the services need of consensus and state: proposing, reading, and response headers. Thread-safe.</summary>
internal sealed class StoreNode(IConsensus consensus, StoreStateMachine state, StoreLimits limits, ILogger log)
{
    private const int ReadAttempts = 10;

    public IConsensus Consensus => consensus;

    public StoreStateMachine State => state;

    public StoreLimits Limits => limits;

    /// <summary>Monitors this member's disk; null if there is none.</summary>
    public SpaceGuard? Space { get; init; }

    public Tracer? Tracer { get; } = Tracer.Current;

    public ResponseHeader Header(long revision) => Sign(new ResponseHeader { Revision = revision });

    /// <summary>Completes a header that already has its revision.</summary>
    public ResponseHeader Sign(ResponseHeader header)
    {
        header.ClusterId = consensus.ClusterId;
        header.MemberId = consensus.MemberId;
        header.RaftTerm = consensus.Leader.Term;
        return header;
    }

    /// <summary>Sends a request through the log and waits for its result on this member.</summary>
    /// <exception cref="Grpc.Core.RpcException">The request or consensus failed, with etcd's error.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<TResponse> ProposeAsync<TResponse>(IMessage request, Caller caller)
        where TResponse : class
    {
        var command = StoreCommand.Encode(request, caller);
        if (command.Length > limits.MaxRequestBytes) throw StoreError.RequestTooLarge.ToException();
        try
        {
            var result = await consensus.ProposeAsync(command, CancellationToken.None);
            TraceStep.Current?.Committed(consensus, result);
            if (result.Value is TResponse response) return response;
            throw ((result.Value as StoreError) ?? StoreError.Stopped).ToException();
        }
        catch (ConsensusException e)
        {
            TraceStep.Current?.Fail(e.Message);
            throw ConsensusErrors.ToException(e);
        }
    }

    /// <summary>Like <see cref="ProposeAsync"/>, on behalf of the store itself.</summary>
    public ValueTask<TResponse> ProposeOwnAsync<TResponse>(IMessage request)
        where TResponse : class => ProposeAsync<TResponse>(request, Caller.Store);

    /// <summary>Waits until this member has applied everything that was committed before the call.</summary>
    public async Task BarrierAsync()
    {
        try
        {
            await consensus.ReadIndexAsync(CancellationToken.None);
        }
        catch (ConsensusException e)
        {
            throw ConsensusErrors.ToException(e);
        }
    }

    /// <summary>Reads from the newest view, and repeats this if a compaction has removed a value meanwhile.</summary>
    public TResponse Read<TResponse>(ReadAttempt<TResponse> attempt)
    {
        for (var i = 0; i < ReadAttempts; i++)
        {
            var refusal = attempt(state.View, out var response, out var valueLost);
            if (refusal is not null) throw refusal.ToException();
            if (!valueLost) return response;
        }

        throw StoreError.Compacted.ToException();
    }

    /// <summary>Fails if the data exceeds the quota, and raises the alarm for all members.</summary>
    public async ValueTask RequireSpaceAsync(IMessage request)
    {
        if (Space is { StopsWrites: true }
            && (state.Alarms.IsRaised(AlarmType.Nospace) || await Space.IsSpaceShortAsync(CancellationToken.None)))
            throw StoreError.NoSpace.ToException();
        if (!ExceedsQuota(request)) return;
        if (!state.Alarms.IsRaised(AlarmType.Nospace))
        {
            // This member may not have applied the compaction that preceded disarming the alarm.
            await BarrierAsync();
            if (!ExceedsQuota(request)) return;
            StoreLog.NoSpace(log, state.View.Size, limits.QuotaBytes);
            var alarm = new AlarmRequest
            {
                Action = AlarmRequest.Types.AlarmAction.Activate,
                MemberID = consensus.MemberId,
                Alarm = AlarmType.Nospace,
            };
            await ProposeOwnAsync<AlarmResponse>(alarm);
        }

        throw StoreError.NoSpace.ToException();
    }

    private bool ExceedsQuota(IMessage request) => limits.QuotaBytes > 0 && state.View.Size + request.CalculateSize() > limits.QuotaBytes;
}

/// <summary>An attempt to answer a request from a view; see <see cref="RangeReader.Read"/>.</summary>
internal delegate StoreError? ReadAttempt<TResponse>(MvccView view, out TResponse response, out bool valueLost);

/// <summary>Limits for requests.</summary>
/// <param name="MaxRequestBytes">Maximum size of a write.</param>
/// <param name="MaxTxnOperations">Maximum number of operations in each part of a transaction.</param>
/// <param name="QuotaBytes">Maximum size of all keys and values with their history; 0 or less for no limit.</param>
/// <param name="MinLeaseSeconds">Minimum TTL of a lease.</param>
internal sealed record StoreLimits(int MaxRequestBytes, int MaxTxnOperations, long QuotaBytes, long MinLeaseSeconds);
