using System.Runtime.InteropServices;

namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>The queues of one priority level. Virtual time runs as if every queue that has requests were served at the same rate, and the
/// queue that has used the least of it is served next. Guarded by the dispatcher.</summary>
public sealed class PriorityLevel
{
    /// <summary>What a request is assumed to take until it has ended, in seconds.</summary>
    private const double Estimate = 0.003;

    private readonly Dictionary<int, FairQueue> _queues = [];
    private readonly Dictionary<string, int> _users = new(StringComparer.Ordinal);
    private double _virtualTime;
    private double _updated;

    internal PriorityLevel(LevelLimits limits) => Limits = limits;

    public LevelLimits Limits { get; internal set; }

    /// <summary>The seats in use.</summary>
    public int Used { get; private set; }

    /// <summary>The number of queued requests.</summary>
    public int Waiting { get; private set; }

    /// <summary>The seats that a user has in this level. Those in other levels do not count: a component that sends many requests must
    /// still be able to renew its lease.</summary>
    internal int SeatsOf(string user) => _users.GetValueOrDefault(user);

    /// <summary>The shortest queue of the flow.</summary>
    internal FairQueue QueueFor(ulong flow, double now)
    {
        Advance(now);
        Span<int> hand = stackalloc int[Limits.HandSize];
        FlowHand.Deal(flow, Limits.Queues, hand);
        FairQueue? shortest = null;
        foreach (int number in hand)
        {
            if (!_queues.TryGetValue(number, out FairQueue? queue))
                return _queues[number] = new FairQueue(number) { NextStart = _virtualTime };
            if (shortest is null || queue.Waiting.Count + queue.Running < shortest.Waiting.Count + shortest.Running)
                shortest = queue;
        }
        return shortest!;
    }

    internal void Enqueue(SeatRequest request)
    {
        request.Node = request.Queue!.Waiting.AddLast(request);
        Waiting++;
    }

    internal void Dequeue(SeatRequest request, double now)
    {
        Advance(now);
        request.Queue!.Waiting.Remove(request.Node!);
        request.Node = null;
        Waiting--;
        RemoveIfEmpty(request.Queue);
    }

    internal void Start(SeatRequest request, double now)
    {
        Advance(now);
        Used += request.Seats;
        CollectionsMarshal.GetValueRefOrAddDefault(_users, request.User, out _) += request.Seats;
        if (request.Queue is not { } queue)
            return;
        queue.Running++;
        queue.NextStart += request.Seats * Estimate;
    }

    /// <param name="work">The seconds for which the request has used each of its seats.</param>
    internal void End(SeatRequest request, double work, double now)
    {
        Advance(now);
        Used -= request.Seats;
        if (request.Queue is not { } queue)
            return;
        queue.Running--;
        queue.NextStart += request.Seats * (work - Estimate);
        RemoveIfEmpty(queue);
    }

    /// <summary>Stops counting the seats of a request towards its user.</summary>
    internal void Forget(SeatRequest request)
    {
        if ((_users[request.User] -= request.Seats) == 0)
            _users.Remove(request.User);
    }

    /// <summary>The request to be served next. Requests of users that are at their limit do not hold up those behind them.</summary>
    internal SeatRequest? FindNext(Func<SeatRequest, bool> isAtLimit)
    {
        SeatRequest? next = null;
        double best = double.MaxValue;
        foreach (FairQueue queue in _queues.Values)
        {
            if (queue.NextStart < best && queue.Waiting.FirstOrDefault(r => !isAtLimit(r)) is { } first)
                (best, next) = (queue.NextStart, first);
        }
        return next;
    }

    private void RemoveIfEmpty(FairQueue queue)
    {
        if (queue.Running == 0 && queue.Waiting.Count == 0)
            _queues.Remove(queue.Number);
    }

    private void Advance(double now)
    {
        if (_queues.Count > 0)
            _virtualTime += (now - _updated) * Math.Min(Used + Waiting, Limits.Nominal) / _queues.Count;
        _updated = now;
    }
}
