using Grpc.Core;

namespace MiniKube.ControlPlane.ApiServer.Storage.Etcd;

/// <summary>When the store last responded and, if it is down, why. Thread-safe.</summary>
public sealed class StoreHealth(TimeProvider time)
{
    private readonly TaskCompletionSource _firstAnswer = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile RpcException? _outage;
    private long _lastContact = time.GetTimestamp();

    /// <summary>Why consistent reads and writes fail at the moment, or null.</summary>
    public string? Down => _outage is { } outage ? StoreErrors.Reason(outage) : null;

    /// <summary>The failure that <see cref="Down"/> describes.</summary>
    internal RpcException? Outage => _outage;

    /// <summary>Time since the store last confirmed anything.</summary>
    public TimeSpan Silence => time.GetElapsedTime(Interlocked.Read(ref _lastContact));

    /// <summary>Completes when the store has responded with a quorum for the first time.</summary>
    internal Task FirstAnswer => _firstAnswer.Task;

    internal void Answered()
    {
        Interlocked.Exchange(ref _lastContact, time.GetTimestamp());
        if (_outage is not null)
            _outage = null;
        _firstAnswer.TrySetResult();
    }

    /// <summary>Records a response from one member, which may have no quorum.</summary>
    internal void Touch() => Interlocked.Exchange(ref _lastContact, time.GetTimestamp());

    internal void GaveUp(RpcException last) => _outage = last;
}
