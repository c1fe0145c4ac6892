using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;

namespace MiniKube.ControlPlane.ApiServer.Storage.Etcd;

internal enum MemberState
{
    /// <summary>The member responds, and has a leader. Its disk may be slow.</summary>
    Working,

    Leaderless,

    /// <summary>The member cannot be reached, or has not responded yet.</summary>
    Silent,
}

/// <summary>Asks a member whether it works, with a read that does not wait for a disk. Concurrent callers share one read.</summary>
/// <param name="patience">How long callers wait for the read. The read itself continues, so that a late response counts too.</param>
internal sealed class MemberProbe(KV.KVClient kv, StoreHealth health, TimeSpan patience, TimeProvider time)
{
    private static readonly RangeRequest Request = new() { Key = ByteString.CopyFromUtf8("\0"), CountOnly = true, Serializable = true };

    private readonly Lock _gate = new();
    private Task<MemberState> _reading = Task.FromResult(MemberState.Silent);
    private Task<MemberState> _result = Task.FromResult(MemberState.Silent);

    public Task<MemberState> CheckAsync()
    {
        lock (_gate)
        {
            if (_reading.IsCompleted)
            {
                _reading = ReadAsync();
                _result = WaitAsync(_reading);
            }

            return _result;
        }
    }

    private async Task<MemberState> WaitAsync(Task<MemberState> reading)
    {
        try
        {
            return await reading.WaitAsync(patience, time, CancellationToken.None);
        }
        catch (TimeoutException)
        {
            return MemberState.Silent;
        }
    }

    private async Task<MemberState> ReadAsync()
    {
        try
        {
            using AsyncUnaryCall<RangeResponse> call = kv.RangeAsync(Request, StoreConnection.Options(CallKind.Read));
            await call;
            health.Answered();
            return MemberState.Working;
        }
        catch (RpcException e) when (StoreErrors.IsTransient(e))
        {
            return StoreErrors.IsNoLeader(e) ? MemberState.Leaderless : MemberState.Silent;
        }
        catch (RpcException)
        {
            // The member checks for its leader first, so any other refusal, such as a missing permission, shows that it has one.
            health.Answered();
            return MemberState.Working;
        }
        catch (ObjectDisposedException)
        {
            // The member has been removed from the store.
            return MemberState.Silent;
        }
    }
}
