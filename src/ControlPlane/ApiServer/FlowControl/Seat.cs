namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>The seats of a request. They are free again when this is disposed.</summary>
public sealed class Seat : IDisposable
{
    private readonly SeatDispatcher _dispatcher;
    private readonly SeatRequest _request;
    private bool _ended;

    internal Seat(SeatDispatcher dispatcher, SeatRequest request) => (_dispatcher, _request) = (dispatcher, request);

    /// <summary>Work that the request causes after its response, such as events for watches. It counts towards what its flow has used.
    /// </summary>
    public TimeSpan ExtraWork { get; set; }

    /// <summary>Makes the seats free for other users. They count towards the limit of their own user until this is disposed.</summary>
    public void Park() => _dispatcher.Park(_request, ExtraWork);

    /// <summary>Makes the seats of a parked request count towards its level again.</summary>
    public void Resume() => _dispatcher.Resume(_request);

    /// <summary>Waits in the queue of its flow until a parked request has its seats again.</summary>
    /// <exception cref="SeatRefusedException">The level is full and has no queues, or the wait was too long.</exception>
    public ValueTask ReenterAsync(CancellationToken cancellationToken) => _dispatcher.AcquireAsync(_request, cancellationToken);

    public void Dispose()
    {
        if (_ended)
            return;
        _ended = true;
        _dispatcher.Leave(_request, ExtraWork);
    }
}

/// <summary>A request got no seat.</summary>
/// <param name="reason"><c>concurrency-limit</c>, <c>queue-full</c> or <c>time-out</c>, as in the metrics of Kubernetes.</param>
public sealed class SeatRefusedException(string reason) : Exception(reason)
{
    public string Reason => Message;

    /// <summary>Whether the user had all seats that <see cref="SeatDispatcher.UserShare"/> allows.</summary>
    public bool IsAtShare { get; init; }
}
