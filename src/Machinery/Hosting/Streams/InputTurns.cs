using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Hosting.Streams;

/// <summary>Makes the connections of a tenant take turns at handling their input, so that a flood of tiny frames, chunks or TLS records
/// cannot occupy all threads. A turn begins when a read has returned, and ends as soon as the reader waits for anything. So a slow client,
/// pod or runtime never holds one. Thread-safe.</summary>
/// <param name="turns">Keyed by tenant.</param>
public sealed class InputTurns(KeyedConcurrency turns)
{
    public static readonly Limit Threads = new("input-threads-per-tenant", Math.Max(1, Environment.ProcessorCount / 4), "threads")
    {
        IsForTenants = true,
        Amount = "one thread for every four CPUs, but at least one",
        Rule = "The threads that handle the input of sessions and other upgraded connections: in a kubelet for one namespace, in an "
            + "API server for one user. An API server has as many for each user's responses from pods or "
            + "kubelets. Further input waits.",
        InKubernetes = "No limit.",
    };

    /// <summary>A turn includes further reads up to this size, because switching threads for each would slow down large copies.</summary>
    private const int BytesPerTurn = 64 * 1024, LeastBytesPerRead = 2 * 1024;

    /// <summary>The bytes that remain in the current turn of this thread, or 0 if it has none.</summary>
    [ThreadStatic]
    private static int _bytesLeft;

    public InputTurns()
        : this(new KeyedConcurrency(Threads))
    {
    }

    /// <param name="turns">One lock per tenant.</param>
    public InputTurns(KeyedLocks turns)
        : this(turns.Turns)
    {
    }

    /// <param name="isPooled">Exempts short reads from the limit. HttpClient detects a closed idle connection only if it can read the TLS
    /// alert synchronously.</param>
    /// <returns>A stream that owns the socket. A canceled read may discard data.</returns>
    public Stream Limit(Stream socket, string tenant, bool isPooled = false) =>
        new Connection(socket, this, tenant, freeBytes: isPooled ? 64 : 0);

    /// <summary>Applies the limit to the connection if the request is upgraded to another protocol.</summary>
    public void Limit(HttpContext http, string tenant)
    {
        if (http.Features.Get<IHttpUpgradeFeature>() is { IsUpgradableRequest: true } upgrade)
            http.Features.Set<IHttpUpgradeFeature>(new Upgrade(upgrade, this, tenant));
    }

    private Task CountAsync(string tenant, int length, CancellationToken cancellationToken)
    {
        _bytesLeft = Math.Max(0, _bytesLeft - Math.Max(length, LeastBytesPerRead));
        if (_bytesLeft > 0) return Task.CompletedTask;
        var begun = new TaskCompletionSource();
        _ = RunTurnAsync(tenant, begun, cancellationToken);
        return begun.Task;
    }

    private async Task RunTurnAsync(string tenant, TaskCompletionSource begun, CancellationToken cancellationToken)
    {
        try
        {
            using var turn = await turns.EnterAsync(tenant, cancellationToken).ConfigureAwait(false);
            await Task.Yield();
            _bytesLeft = BytesPerTurn;
            begun.SetResult(); // runs the reader on this thread until it waits
            _bytesLeft = 0;
        }
        catch (OperationCanceledException)
        {
            begun.SetCanceled(cancellationToken);
        }
    }

    private sealed class Upgrade(IHttpUpgradeFeature inner, InputTurns turns, string tenant) : IHttpUpgradeFeature
    {
        public bool IsUpgradableRequest => inner.IsUpgradableRequest;

        public async Task<Stream> UpgradeAsync() =>
            new Connection(await inner.UpgradeAsync().ConfigureAwait(false), turns, tenant, freeBytes: 0);
    }

    /// <param name="freeBytes">The longest read that needs no turn.</param>
    private sealed class Connection(Stream inner, InputTurns turns, string tenant, int freeBytes) : StreamFilter(inner)
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var length = await base.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
            if (length > freeBytes) await turns.CountAsync(tenant, length, cancellationToken).ConfigureAwait(false);
            return length;
        }
    }
}
