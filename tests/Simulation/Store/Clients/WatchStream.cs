using Etcdserverpb;
using Grpc.Core;
using MiniKube.Simulation.Tests.Store.Engine;
using MiniKube.Simulation.Tests.Store.Members;

namespace MiniKube.Simulation.Tests.Store.Clients;

/// <summary>A watch call between a client and a process. Requests and responses arrive in order until one end has gone.</summary>
internal sealed class WatchStream : IAsyncStreamReader<WatchRequest>, IServerStreamWriter<WatchResponse>
{
    private readonly Queue<WatchRequest> _requests = new();
    private readonly StoreWorld _world;
    private readonly Action<WatchStream, WatchResponse> _received;
    private readonly SimCall _call;
    private TaskCompletionSource<bool>? _waiting;
    private bool _ended;
    private long _busyUntil;

    public WatchStream(
        StoreWorld world, SimMember member, Process process, Front front, string? token, Action<WatchStream, WatchResponse> received)
    {
        _world = world;
        Member = member;
        Process = process;
        _received = received;
        _call = new SimCall(token);
        process.Later(world.Network.Delay(), () => _ = ServeAsync(front));
    }

    public SimMember Member { get; }

    public Process Process { get; }

    public WatchRequest Current { get; private set; } = new();

    public WriteOptions? WriteOptions { get; set; }

    public void Request(WatchRequest request) => Process.Later(_world.Network.Delay(), () =>
    {
        _requests.Enqueue(request);
        Answer();
    });

    /// <summary>The client sends no more requests and receives no more responses.</summary>
    public void End() => Process.Later(_world.Network.Delay(), () =>
    {
        _ended = true;
        Answer();
        _call.GiveUp();
    });

    public Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        _waiting = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        Task<bool> next = _waiting.Task;
        Answer();
        return next;
    }

    public Task WriteAsync(WatchResponse message)
    {
        WatchResponse copy = message.Clone();
        _busyUntil = Math.Max(_busyUntil, _world.Queue.Now + _world.Network.Delay());
        _world.Queue.At(_busyUntil, () => _world.Guard(() => _received(this, copy)));
        return Task.CompletedTask;
    }

    public Task WriteAsync(WatchResponse message, CancellationToken cancellationToken) => WriteAsync(message);

    private void Answer()
    {
        if (_waiting is not { } waiting || (_requests.Count == 0 && !_ended)) return;
        _waiting = null;
        if (_requests.TryDequeue(out WatchRequest? next)) Current = next;
        waiting.SetResult(next is not null);
    }

    private async Task ServeAsync(Front front)
    {
        try
        {
            await front.Watches.Watch(this, this, _call);
        }
        catch (OperationCanceledException) when (_ended)
        {
            // The client has left.
        }
        catch (Exception fault) when (fault is not PowerCutException)
        {
            _world.Break(fault);
        }
    }
}
