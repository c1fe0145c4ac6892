using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>The events that a watch has yet to send. It has one reader. Disposing it ends the watch.</summary>
public interface IWatchEvents : IDisposable
{
    bool IsEmpty { get; }

    /// <summary>The size of the queued objects.</summary>
    long QueuedBytes { get; }

    /// <summary>The size of the queued objects, and of the one that is being sent.</summary>
    long HeldBytes { get; }

    /// <returns>False when the watch has ended.</returns>
    /// <exception cref="StatusException">The watch ends with this error as its last event.</exception>
    ValueTask<bool> WaitAsync(CancellationToken cancellationToken);

    bool TryRead(out WatchItem item);
}
