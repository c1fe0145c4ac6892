using Serilog.Core;
using Serilog.Events;

namespace MiniKube.Machinery.Hosting.Logging;

/// <summary>Writes the log on a thread of its own, so that a disk that hangs does not stop the process. A caller still waits briefly for
/// its line, so the last lines before a crash are in the log, which they would not be with Serilog's asynchronous sink.</summary>
internal sealed class PatientSink : ILogEventSink, IDisposable
{
    /// <summary>Further lines are dropped while the output hangs.</summary>
    internal const int MaxWaitingLines = 10_000;

    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan PatienceAtExit = TimeSpan.FromSeconds(5);

    private readonly ILogEventSink _output;
    private readonly object _gate = new();
    private readonly Queue<LogEvent> _waiting = new();
    private long _written;
    private bool _isLate;
    private bool _isDisposed;

    public PatientSink(ILogEventSink output)
    {
        _output = output;
        new Thread(WriteLines) { IsBackground = true, Name = "log" }.Start();
        AppDomain.CurrentDomain.ProcessExit += OnExit;
    }

    public void Emit(LogEvent logEvent)
    {
        lock (_gate)
        {
            if (_isDisposed || _waiting.Count >= MaxWaitingLines) return;

            _waiting.Enqueue(logEvent);
            Monitor.PulseAll(_gate);
            if (!_isLate) _isLate = !WaitForLines(Patience);
        }
    }

    public void Dispose()
    {
        AppDomain.CurrentDomain.ProcessExit -= OnExit;
        lock (_gate)
        {
            _isDisposed = true;
            Monitor.PulseAll(_gate);
            WaitForLines(PatienceAtExit);
        }
    }

    private void OnExit(object? sender, EventArgs arguments) => Dispose();

    /// <returns>False if the lines that wait now have not been written in time.</returns>
    private bool WaitForLines(TimeSpan patience)
    {
        var last = _written + _waiting.Count;
        var end = Environment.TickCount64 + (long)patience.TotalMilliseconds;
        while (_written < last && end - Environment.TickCount64 is > 0 and var left) Monitor.Wait(_gate, (int)left);
        return _written >= last;
    }

    private void WriteLines()
    {
        while (NextLine() is { } line)
        {
            try
            {
                _output.Emit(line);
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                // The disk is full or broken, and there is no other place to say so.
            }

            lock (_gate)
            {
                _waiting.Dequeue();
                _written++;
                Monitor.PulseAll(_gate);
            }
        }
    }

    private LogEvent? NextLine()
    {
        lock (_gate)
        {
            while (_waiting.Count == 0 && !_isDisposed)
            {
                _isLate = false;
                Monitor.Wait(_gate);
            }

            return _waiting.TryPeek(out var line) ? line : null;
        }
    }
}
