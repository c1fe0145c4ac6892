namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>The phases of shutdown. Long-running requests end when the server drains.</summary>
public sealed class ServerLifetime : IDisposable
{
    private readonly CancellationTokenSource _draining = new();

    /// <summary>Cancelled when the server starts no new work and ends its streams.</summary>
    public CancellationToken Draining => _draining.Token;

    /// <summary>The server is about to stop: it still serves requests, but is not ready.</summary>
    public bool IsEnding { get; private set; }

    public void BeginShutdown() => IsEnding = true;

    public void Drain() => _draining.Cancel();

    public void Dispose() => _draining.Dispose();
}
