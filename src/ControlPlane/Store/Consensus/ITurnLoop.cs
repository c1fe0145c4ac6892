namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>
/// A loop without a thread of its own. A turn does what there is to do and returns. Whoever runs the loop takes its turns one at a time:
/// whenever somebody wakes it, and when <see cref="MaxSleep"/> is over.
/// </summary>
internal interface ITurnLoop
{
    /// <summary>How long the loop may sleep if nobody wakes it; <see cref="Timeout.InfiniteTimeSpan"/> for no limit.</summary>
    TimeSpan MaxSleep { get; }

    /// <summary>Does what there is to do. False when the loop is over.</summary>
    bool Turn();

    /// <summary>
    /// Does what a turn left to be done outside it. The thread that took the turn calls it, while others may take the next.
    /// </summary>
    void AfterTurn()
    {
    }
}

/// <summary>Wakes and runs one loop. It exists before the loop does, so that what feeds the loop can be given it. Thread-safe.</summary>
internal interface ILoopThread
{
    /// <summary>Schedules a turn.</summary>
    void Wake();

    /// <summary>
    /// Takes a turn now, on this thread unless another one is taking a turn: nothing urgent waits for a thread to wake up.
    /// </summary>
    void TurnHere() => Wake();

    /// <summary>Schedules a turn after the requests that are already waiting for a thread, so that their input shares it.</summary>
    void TurnAfterQueuedWork() => Wake();

    /// <summary>Runs the loop until it is over or cancelled; the task fails with what a turn threw.</summary>
    Task RunAsync(ITurnLoop loop, CancellationToken cancellationToken);
}

/// <summary>Runs a member's loops: on threads, or in a simulation that takes all turns on one thread in virtual time.</summary>
internal interface ILoopRunner
{
    /// <summary>Whether <see cref="ITurnLoop.AfterTurn"/> is called.</summary>
    bool CallsAfterTurn => false;

    ILoopThread Create(string name);
}
