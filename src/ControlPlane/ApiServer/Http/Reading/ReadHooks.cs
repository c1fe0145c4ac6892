namespace MiniKube.ControlPlane.ApiServer.Http.Reading;

/// <summary>Is told about lists and watches that keep objects in memory until their clients have read them.</summary>
public interface IResponseTracker
{
    /// <summary>Tracks a response until the result is disposed.</summary>
    /// <param name="held">Returns the bytes of the objects that the response holds. May be called on another thread.</param>
    IDisposable? Track(ApiRequest request, Func<long> held);
}

/// <summary>Decides when a watch sends its queued events.</summary>
public interface IWatchScheduler
{
    /// <returns>Completes when the events are sent and the watch may send again.</returns>
    Task SendAsync(string connection, long bytes, Func<Task> send);
}

/// <summary>An optional feature of a watch that decides when it converts a large event, whose copy stays until it is read.</summary>
public interface IEncodingScheduler
{
    Task EncodeAsync(Func<ValueTask> work, CancellationToken cancellationToken);
}
