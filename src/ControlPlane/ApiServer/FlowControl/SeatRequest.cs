namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>A request from its arrival until its seats are free again. Guarded by the dispatcher.</summary>
internal sealed class SeatRequest(PriorityLevel level, ulong flow, string user, int seats)
{
    public PriorityLevel Level => level;

    public ulong Flow => flow;

    public string User => user;

    public int Seats => seats;

    public FairQueue? Queue { get; set; }

    /// <summary>Completed when the request gets its seats; null if it did not have to wait.</summary>
    public TaskCompletionSource? Waiting { get; set; }

    public LinkedListNode<SeatRequest>? Node { get; set; }

    public long Started { get; set; }

    /// <summary>Whether its seats no longer count towards its level, because it is parked or has ended.</summary>
    public bool IsReleased { get; set; }

    public bool HasEnded { get; set; }
}

/// <summary>The requests of some flows, in order. It exists while it has requests.</summary>
internal sealed class FairQueue(int number)
{
    public int Number => number;

    public LinkedList<SeatRequest> Waiting { get; } = [];

    public int Running { get; set; }

    /// <summary>The virtual time at which its next request may start: what its flows have used so far.</summary>
    public double NextStart { get; set; }
}
