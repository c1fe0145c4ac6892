namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>Gives the seats of the server to requests. Each priority level has its own seats. A level may borrow what others lend and do
/// not use, but never so many that another level could not use those that it keeps. Within a level, flows are served fairly, and no user
/// gets more than a part of the server's seats, including those of parked requests.</summary>
public sealed class SeatDispatcher(TimeProvider time)
{
    /// <summary>How long a request may wait.</summary>
    public static readonly TimeSpan QueueTimeout = TimeSpan.FromSeconds(15);

    private readonly Lock _gate = new();

    /// <summary>All levels that have ever been configured. Requests may still arrive for one that is gone, and it may come back.</summary>
    private readonly Dictionary<string, PriorityLevel> _levels = new(StringComparer.Ordinal);
    private int _total;

    /// <summary>The seats that cannot be borrowed now: for each level those in use, but at least those that it keeps.</summary>
    private int _reserved;

    /// <summary>The part of the server's seats that one user can have in a level. Kubernetes has no such limit.</summary>
    public double UserShare { get; init; } = double.PositiveInfinity;

    /// <summary>Called when a request cannot start because of <see cref="UserShare"/>.</summary>
    public Action? ShareReached { get; init; }

    /// <summary>Replaces the limits. Requests keep the seats that they have. Levels that are gone keep no seats, and serve the requests
    /// that they have with those of others.</summary>
    /// <returns>The levels in the order of their limits.</returns>
    public IReadOnlyList<PriorityLevel> Configure(IReadOnlyList<LevelLimits> limits)
    {
        lock (_gate)
        {
            foreach (PriorityLevel level in _levels.Values)
                level.Limits = level.Limits with { Min = 0 };
            var levels = new List<PriorityLevel>(limits.Count);
            foreach (LevelLimits wanted in limits)
            {
                if (_levels.TryGetValue(wanted.Name, out PriorityLevel? level))
                    level.Limits = wanted;
                else
                    _levels.Add(wanted.Name, level = new PriorityLevel(wanted));
                levels.Add(level);
            }
            _total = limits.Sum(l => l.Nominal);
            _reserved = _levels.Values.Sum(Reserved);
            StartWaiting();
            return levels;
        }
    }

    /// <summary>Waits for seats.</summary>
    /// <param name="flow">A hash of the flow.</param>
    /// <param name="user">Whose share the seats count towards.</param>
    /// <param name="seats">How many seats the request needs. It gets fewer if the level is small.</param>
    /// <exception cref="SeatRefusedException">The level is full, its queue is full, or the wait was too long.</exception>
    public async ValueTask<Seat> EnterAsync(PriorityLevel level, ulong flow, string user, int seats, CancellationToken cancellationToken)
    {
        var request = new SeatRequest(level, flow, user, Math.Min(seats, level.Limits.Widest));
        await AcquireAsync(request, cancellationToken);
        return new Seat(this, request);
    }

    /// <summary>Waits for the seats of a new or parked request. A parked one already counts towards its user's share, so neither that
    /// limit nor a queue that is full of requests at that limit keeps it out.</summary>
    internal async ValueTask AcquireAsync(SeatRequest request, CancellationToken cancellationToken)
    {
        PriorityLevel level = request.Level;
        lock (_gate)
        {
            if (request.HasEnded)
                return;
            double now = Now();
            request.Waiting = null;
            request.Queue = level.Limits.Queues > 0 ? level.QueueFor(request.Flow, now) : null;
            bool isAtLimit = IsAtLimit(request), mayStart = !isAtLimit && HasRoom(request);
            if (isAtLimit)
                ShareReached?.Invoke();
            // Seats that are free while others wait are being kept for a request that needs more of them.
            if (mayStart && level.Waiting == 0)
                Start(request, now);
            else if (request.Queue is null)
                throw new SeatRefusedException("concurrency-limit") { IsAtShare = isAtLimit };
            else if (!request.IsReleased && request.Queue.Waiting.Count >= level.Limits.QueueLength)
                throw new SeatRefusedException("queue-full") { IsAtShare = isAtLimit };
            else
                Wait(request);
            if (mayStart && request.Waiting is not null)
                StartWaiting();
        }
        if (request.Waiting is { } waiting)
            await WaitAsync(request, waiting.Task, cancellationToken);
    }

    private static void Wait(SeatRequest request)
    {
        request.Waiting = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        request.Level.Enqueue(request);
    }

    private async Task WaitAsync(SeatRequest request, Task granted, CancellationToken cancellationToken)
    {
        try
        {
            await granted.WaitAsync(QueueTimeout, time, cancellationToken);
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException)
        {
            bool isAtLimit;
            lock (_gate)
            {
                isAtLimit = IsAtLimit(request);
                if (request.Node is not null)
                    request.Level.Dequeue(request, Now());
                else if (e is TimeoutException)
                    return; // It has got its seats just in time.
                else
                    End(request, TimeSpan.Zero);
                StartWaiting();
            }
            if (e is TimeoutException)
                throw new SeatRefusedException("time-out") { IsAtShare = isAtLimit };
            throw;
        }
    }

    private double Now() => time.GetElapsedTime(0).TotalSeconds;

    private bool IsAtLimit(SeatRequest request)
    {
        int own = request.Level.SeatsOf(request.User);
        return !request.IsReleased && own > 0 && own + request.Seats > Math.Ceiling(_total * UserShare);
    }

    private bool HasRoom(SeatRequest request)
    {
        PriorityLevel level = request.Level;
        int used = level.Used + request.Seats;
        // A request that needs more seats than there are is served alone.
        if (used <= level.Limits.Min || (level.Used == 0 && level.Limits.Max > 0))
            return true;
        int reserved = _reserved + Math.Max(used, level.Limits.Min) - Math.Max(level.Used, level.Limits.Min);
        return used <= level.Limits.Max && reserved <= _total;
    }

    private void Start(SeatRequest request, double now)
    {
        if (request.IsReleased)
            request.Level.Forget(request);
        request.IsReleased = false;
        _reserved -= Reserved(request.Level);
        request.Level.Start(request, now);
        _reserved += Reserved(request.Level);
        request.Started = time.GetTimestamp();
    }

    private void End(SeatRequest request, TimeSpan extra)
    {
        if (request.HasEnded)
            return;
        if (request.Node is not null)
        {
            // A parked request has given up its seats while it was waiting for them, and continues without any.
            request.Level.Dequeue(request, Now());
            request.Waiting!.SetResult();
        }
        Release(request, extra);
        request.Level.Forget(request);
        request.HasEnded = true;
    }

    private void Release(SeatRequest request, TimeSpan extra)
    {
        if (request.IsReleased)
            return;
        request.IsReleased = true;
        double work = (time.GetElapsedTime(request.Started) + extra).TotalSeconds;
        _reserved -= Reserved(request.Level);
        request.Level.End(request, work, Now());
        _reserved += Reserved(request.Level);
    }

    private static int Reserved(PriorityLevel level) => Math.Max(level.Used, level.Limits.Min);

    /// <summary>Levels that have less than their own seats come first. Within a level, a request that needs more seats than are free is not
    /// overtaken, since it would never be served otherwise.</summary>
    private void StartWaiting()
    {
        while (true)
        {
            SeatRequest? next = null;
            double least = double.MaxValue;
            foreach (PriorityLevel level in _levels.Values)
            {
                double load = (double)level.Used / Math.Max(1, level.Limits.Nominal);
                if (level.Waiting > 0 && load < least && level.FindNext(IsAtLimit) is { } first && HasRoom(first))
                    (least, next) = (load, first);
            }
            if (next is null)
                return;
            double now = Now();
            Start(next, now);
            next.Level.Dequeue(next, now);
            next.Waiting!.SetResult();
        }
    }

    internal void Park(SeatRequest request, TimeSpan extra)
    {
        lock (_gate)
        {
            Release(request, extra);
            StartWaiting();
        }
    }

    /// <summary>Takes the seats back even if the level is full, because a response cannot be refused halfway. New requests wait.</summary>
    internal void Resume(SeatRequest request)
    {
        lock (_gate)
        {
            if (!request.IsReleased || request.HasEnded)
                return;
            request.Queue = null; // it may have been removed meanwhile
            Start(request, Now());
        }
    }

    internal void Leave(SeatRequest request, TimeSpan extra)
    {
        lock (_gate)
        {
            End(request, extra);
            StartWaiting();
        }
    }
}
