using MiniKube.ControlPlane.Store.Consensus;

namespace MiniKube.Simulation.Tests.Store.Engine;

/// <summary>
/// Runs the turns of a process' loops in virtual time. A sync takes as long as the simulated disk needs, and everything else continues
/// meanwhile.
/// </summary>
/// <param name="diskMicros">Returns the duration of a sync.</param>
/// <param name="hangs">Whether syncs do not return at present.</param>
/// <param name="reportsEarly">The planted bug: writes are reported as durable before they are.</param>
internal sealed class ProcessLoops(Process process, ProcessClock clock, Func<long> diskMicros, Func<bool> hangs, bool reportsEarly)
    : ILoopRunner
{
    public ILoopThread Create(string name) => new Turns(process, clock, diskMicros, hangs, reportsEarly);

    private sealed class Turns(Process process, ProcessClock clock, Func<long> diskMicros, Func<bool> hangs, bool reportsEarly)
        : ILoopThread
    {
        private const int LongestWake = 40;
        private const int HangStep = 50_000;
        private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private CancellationToken _cancellationToken;
        private ITurnLoop? _loop;
        private bool _woken;
        private bool _isSyncing;
        private long _sleep;

        public Task RunAsync(ITurnLoop loop, CancellationToken cancellationToken)
        {
            (_loop, _cancellationToken) = (loop, cancellationToken);
            cancellationToken.Register(Wake);
            Wake();
            return _ended.Task;
        }

        public void Wake()
        {
            if (_woken || _loop is not { } loop || _ended.Task.IsCompleted) return;
            _woken = true;
            process.Later(process.Random.Next(LongestWake), () => TakeTurn(loop));
        }

        private void TakeTurn(ITurnLoop loop)
        {
            _woken = false;
            if (_cancellationToken.IsCancellationRequested) _ended.TrySetResult();
            Guard(() => loop is DiskWriter disk ? TurnDisk(disk) : loop.Turn());
            if (_ended.Task.IsCompleted || _woken || loop.MaxSleep == Timeout.InfiniteTimeSpan) return;
            long sleep = ++_sleep;
            process.Later(clock.Micros(loop.MaxSleep), () =>
            {
                if (sleep == _sleep && !_woken) TakeTurn(loop);
            });
        }

        private bool TurnDisk(DiskWriter disk)
        {
            if (_isSyncing) return true;
            if (!disk.Write()) return disk.Turn();
            _isSyncing = true;
            if (reportsEarly) disk.Report();
            process.Later(diskMicros(), () => Guard(() => FinishSync(disk)));
            return true;
        }

        private bool FinishSync(DiskWriter disk)
        {
            if (hangs())
            {
                process.Later(HangStep, () => Guard(() => FinishSync(disk)));
                return true;
            }

            _isSyncing = false;
            if (!reportsEarly)
            {
                disk.Sync();
                disk.Report();
            }

            Wake();
            return true;
        }

        private void Guard(Func<bool> step)
        {
            if (_ended.Task.IsCompleted) return;
            try
            {
                if (!step()) _ended.TrySetResult();
            }
            catch (Exception failure) when (failure is not PowerCutException)
            {
                _ended.TrySetException(failure);
            }
        }
    }
}
