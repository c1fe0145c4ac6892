using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Makes the sessions of a namespace take turns at handling their input, so that a flood of frames cannot occupy all threads.
/// A turn begins when a read has returned, and ends as soon as the session waits for anything. So a slow client, pod or runtime never
/// holds one. Thread-safe.</summary>
/// <param name="turns">One lock per namespace.</param>
public sealed class SessionTurns(KeyedLocks turns)
{
    /// <summary>A turn includes further reads up to this size, because switching threads for each would slow down large copies.</summary>
    private const int BytesPerTurn = 64 * 1024, LeastBytesPerRead = 2 * 1024;

    /// <summary>What is left of the turn that this thread is running; 0 outside of a turn.</summary>
    [ThreadStatic]
    private static int _bytesLeft;

    /// <summary>Applies to the connection that the handler upgrades to any protocol. Its route must have the parameter <c>{ns}</c>.
    /// </summary>
    public RequestDelegate Limit(RequestDelegate serve) => http =>
    {
        if (http.Features.Get<IHttpUpgradeFeature>() is { } upgrade)
            http.Features.Set<IHttpUpgradeFeature>(new Upgrade(upgrade, this, (string)http.Request.RouteValues["ns"]!));
        return serve(http);
    };

    private Task CountAsync(string ns, int length)
    {
        _bytesLeft = Math.Max(0, _bytesLeft - Math.Max(length, LeastBytesPerRead));
        if (_bytesLeft > 0) return Task.CompletedTask;
        var begun = new TaskCompletionSource();
        _ = RunTurnAsync(ns, begun);
        return begun.Task;
    }

    private async Task RunTurnAsync(string ns, TaskCompletionSource begun)
    {
        using var turn = await turns.EnterAsync(ns, CancellationToken.None);
        await Task.Yield();
        _bytesLeft = BytesPerTurn;
        begun.SetResult(); // runs the session on this thread until it waits
        _bytesLeft = 0;
    }

    private sealed class Upgrade(IHttpUpgradeFeature inner, SessionTurns turns, string ns) : IHttpUpgradeFeature
    {
        public bool IsUpgradableRequest => inner.IsUpgradableRequest;

        public async Task<Stream> UpgradeAsync() => new Connection(await inner.UpgradeAsync(), turns, ns);
    }

    private sealed class Connection(Stream inner, SessionTurns turns, string ns) : StreamFilter(inner)
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var length = await base.ReadAsync(buffer, cancellationToken);
            await turns.CountAsync(ns, length);
            return length;
        }
    }
}
