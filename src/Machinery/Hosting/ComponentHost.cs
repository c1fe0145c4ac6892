using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Hosting.Logging;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Machinery.Hosting;

/// <summary>
/// Runs a component's body as a process: signals, releasing memory when idle, the log of what went wrong, the exit code.
/// </summary>
public static class ComponentHost
{
    /// <summary>As below, with a log of its own on standard error.</summary>
    public static async Task<int> RunAsync(string name, Func<CancellationToken, Task> body)
    {
        using var logs = ComponentLogging.CreateFactory(name);
        return await RunAsync(name, logs, body);
    }

    /// <summary>Runs the body with a token that SIGTERM and SIGINT cancel. A second signal ends the process at once.</summary>
    /// <param name="trimsAfterBursts">Whether the process may pause to collect a large heap: see <see cref="MemoryTrim"/>.</param>
    /// <returns>0 when the body ended or gave way to the signal; 1 when it failed.</returns>
    public static async Task<int> RunAsync(string name, ILoggerFactory logs, Func<CancellationToken, Task> body,
        bool trimsAfterBursts = false)
    {
        var log = logs.CreateLogger(name);
        using var stop = new CancellationTokenSource();
        void OnSignal(PosixSignalContext context)
        {
            if (stop.IsCancellationRequested) return;
            context.Cancel = true;
            HostingLog.Signalled(log, name, context.Signal.ToString());
            stop.Cancel();
        }

        void OnUnobserved(object? sender, UnobservedTaskExceptionEventArgs e)
        {
            HostingLog.Unobserved(log, e.Exception, name);
            e.SetObserved();
        }

        using var term = PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal);
        TaskScheduler.UnobservedTaskException += OnUnobserved;
        try
        {
            HostingLog.Started(log, name, FlagBinder.Version, Environment.ProcessId);
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop.Token);
            var trim = MemoryTrim.RunAsync(TimeProvider.System, trimsAfterBursts, ended.Token);
            try
            {
                await body(stop.Token);
            }
            finally
            {
                await ended.CancelAsync();
                await trim;
            }

            HostingLog.Ended(log, name);
            return 0;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            HostingLog.Ended(log, name);
            return 0;
        }
        catch (Exception e)
        {
            // The stack first, so that the last line of the log is the reason.
            HostingLog.Failing(log, IsDefect(e) ? LogLevel.Error : LogLevel.Debug, e, name);
            HostingLog.Failed(log, name, e.Message);
            return 1;
        }
        finally
        {
            TaskScheduler.UnobservedTaskException -= OnUnobserved;
        }
    }

    /// <summary>Whether the exception indicates a bug. For other failures, such as an invalid flag or a port that is in use, the
    /// stack trace is logged only with <c>-v=4</c>.</summary>
    private static bool IsDefect(Exception e) => e is (LoopException or AggregateException) and { InnerException: { } cause }
        ? IsDefect(cause)
        : e is SystemException
            and not (IOException or UnauthorizedAccessException or CryptographicException or SocketException or FormatException);
}
