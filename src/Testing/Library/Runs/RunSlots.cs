using System.Threading.Channels;

namespace MiniKube.Testing.Runs;

/// <summary>Limits how many runs work at once, as TCP limits packets: the number grows while runs end well, and is halved by a stall.
/// With a fixed number, the repetitions on an overloaded machine would stall just as the first attempts did. Thread-safe.</summary>
internal sealed class RunSlots
{
    /// <summary>After the first stall, it takes this many good runs in a row to add a slot.</summary>
    public const int RunsToRecover = 10;

    private readonly Lock _gate = new();
    private readonly Channel<bool> _free = Channel.CreateUnbounded<bool>();
    private readonly int _most;
    private int _surplus, _goodRuns, _reductions;

    public RunSlots(int first, int most)
    {
        _most = most;
        while (Limit < first) Grow();
    }

    public int Limit { get; private set; }

    public async Task<Slot> TakeAsync(CancellationToken cancellationToken)
    {
        await _free.Reader.ReadAsync(cancellationToken);
        lock (_gate) return new Slot(this, _reductions);
    }

    private void Grow()
    {
        Limit++;
        Free();
    }

    private void Free()
    {
        if (_surplus > 0) _surplus--;
        else _free.Writer.TryWrite(true);
    }

    private void Halve()
    {
        (_surplus, Limit, _goodRuns) = (_surplus + (Limit / 2), Limit - (Limit / 2), 0);
        _reductions++;
        while (_surplus > 0 && _free.Reader.TryRead(out _)) _surplus--;
    }

    /// <param name="reductions">One stall hits all runs that are under way, and counts once.</param>
    internal sealed class Slot(RunSlots slots, int reductions)
    {
        private bool _isLeft;

        /// <summary>Makes room for another run, because this one only waits from now on. It may be called more than once.</summary>
        public void Leave()
        {
            lock (slots._gate)
            {
                if (!_isLeft) slots.Free();
                _isLeft = true;
            }
        }

        public void End(bool hasStalled)
        {
            lock (slots._gate)
            {
                if (reductions == slots._reductions)
                {
                    if (hasStalled) slots.Halve();
                    else if (slots.Limit < slots._most && (reductions == 0 || ++slots._goodRuns % RunsToRecover == 0)) slots.Grow();
                }

                Leave();
            }
        }
    }
}
