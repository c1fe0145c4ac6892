using System.Collections.Concurrent;
using MiniKube.Machinery.Hosting.Logging;
using Serilog;
using Serilog.Core;
using Serilog.Events;

namespace MiniKube.Hosting.Tests;

public sealed class PatientSinkTests : ILogEventSink, IDisposable
{
    private readonly ManualResetEventSlim _diskWorks = new();
    private readonly ConcurrentQueue<string> _written = new();

    public void Dispose() => _diskWorks.Dispose();

    [Fact]
    public void A_disk_that_hangs_stops_no_caller_and_later_gets_the_first_lines_in_order()
    {
        using var log = new LoggerConfiguration().WriteTo.Sink(new PatientSink(this)).CreateLogger();
        for (var i = 0; i < PatientSink.MaxWaitingLines + 5; i++) log.Information("{Number}", i);
        Assert.Empty(_written);

        _diskWorks.Set();
        Assert.True(SpinWait.SpinUntil(() => _written.Count == PatientSink.MaxWaitingLines, TimeSpan.FromMinutes(5)));
        Assert.Equal(Enumerable.Range(0, PatientSink.MaxWaitingLines).Select(i => $"{i}"), _written);
    }

    void ILogEventSink.Emit(LogEvent logEvent)
    {
        _diskWorks.Wait();
        _written.Enqueue(logEvent.Properties["Number"].ToString());
    }
}
