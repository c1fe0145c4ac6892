namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>
/// Gives every loop a thread of its own, which sleeps between turns, and lets other threads take turns too (<see
/// cref="ILoopThread.TurnHere"/>).
/// </summary>
internal sealed class LoopThreads : ILoopRunner
{
    public static LoopThreads Shared { get; } = new();

    public bool CallsAfterTurn => true;

    public ILoopThread Create(string name) => new LoopThread(name);

    private sealed class LoopThread(string name) : ILoopThread, IThreadPoolWorkItem
    {
        private readonly WakeSignal _signal = new();
        private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private volatile ITurnLoop? _loop;
        private int _wanted;
        private int _turning;
        private int _queued;

        public void Wake()
        {
            Interlocked.Exchange(ref _wanted, 1);
            _signal.Raise();
        }

        /// <summary>Whoever takes a turn checks afterwards whether another one is wanted, so one of the two threads takes it.</summary>
        public void TurnHere()
        {
            Interlocked.Exchange(ref _wanted, 1);
            if (_loop is { } loop) TakeTurns(loop);
        }

        public void TurnAfterQueuedWork()
        {
            if (ThreadPool.PendingWorkItemCount == 0) TurnHere();
            else if (Interlocked.Exchange(ref _queued, 1) == 0) ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }

        void IThreadPoolWorkItem.Execute()
        {
            Interlocked.Exchange(ref _queued, 0);
            TurnHere();
        }

        public Task RunAsync(ITurnLoop loop, CancellationToken cancellationToken)
        {
            _loop = loop;
            new Thread(() => Run(loop, cancellationToken)) { Name = name, IsBackground = true }.Start();
            return _ended.Task;
        }

        private void Run(ITurnLoop loop, CancellationToken cancellationToken)
        {
            using CancellationTokenRegistration stop = cancellationToken.Register(_signal.Raise);
            while (!_ended.Task.IsCompleted)
            {
                if (cancellationToken.IsCancellationRequested && Interlocked.Exchange(ref _turning, 1) == 0) _ended.TrySetResult();
                else Interlocked.Exchange(ref _wanted, 1);
                TakeTurns(loop);
                if (!_ended.Task.IsCompleted) _signal.Wait(loop.MaxSleep);
            }
        }

        private void TakeTurns(ITurnLoop loop)
        {
            while (Volatile.Read(ref _wanted) != 0 && Interlocked.CompareExchange(ref _turning, 1, 0) == 0)
            {
                Interlocked.Exchange(ref _wanted, 0);
                if (!TryTurn(loop)) return;
                Interlocked.Exchange(ref _turning, 0);
                loop.AfterTurn();
            }
        }

        /// <summary>False when the loop is over; nobody takes a turn any more.</summary>
        private bool TryTurn(ITurnLoop loop)
        {
            try
            {
                if (loop.Turn()) return true;
                _ended.TrySetResult();
            }
            catch (Exception failure)
            {
                _ended.TrySetException(failure);
            }

            _signal.Raise();
            return false;
        }
    }
}
