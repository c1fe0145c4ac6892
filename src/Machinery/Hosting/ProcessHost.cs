using System.Net.Sockets;
using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Hosting.Logging;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Machinery.Hosting;

/// <summary>Runs a host that owns its process: signals, releasing memory when idle, the log of what went wrong, the exit code. Only a
/// <c>Program.cs</c> calls it.</summary>
public static class ProcessHost
{
    /// <summary>As below, with a log on standard error.</summary>
    public static async Task<int> RunAsProcessAsync(this HostApplicationBuilder builder, string name, LoggingFlags logging,
        bool trimsAfterBursts = false)
    {
        using var logs = ComponentLogging.CreateFactory(name, logging.Verbosity, logging.Format);
        return await builder.RunAsProcessAsync(name, logs, trimsAfterBursts).ConfigureAwait(false);
    }

    /// <summary>Builds the host, and runs it until a component ends, or until SIGTERM, SIGINT or SIGQUIT. A second signal ends the
    /// process at once.</summary>
    /// <param name="trimsAfterBursts">Whether the process may pause to collect a large heap: see <see cref="MemoryTrim"/>.</param>
    /// <returns>1 if a component failed, otherwise 0.</returns>
    public static async Task<int> RunAsProcessAsync(this HostApplicationBuilder builder, string name, ILoggerFactory logs,
        bool trimsAfterBursts = false)
    {
        var log = logs.CreateLogger(name);
        builder.Services.AddSingleton(logs)
            .AddSingleton<IHostLifetime>(host => new ProcessLifetime(name, host.GetRequiredService<IHostApplicationLifetime>(), log))
            .AddComponent((_, stop) => MemoryTrim.RunAsync(TimeProvider.System, trimsAfterBursts, stop));
        try
        {
            await builder.Build().RunAsync().ConfigureAwait(false);
            HostingLog.Ended(log, name);
            return 0;
        }
        catch (Exception e)
        {
            // The stack first, so that the last line of the log is the reason.
            var level = IsDefect(e) ? LogLevel.Error : LogLevel.Debug;
            HostingLog.Failing(log, level, e, name);
            HostingLog.Failed(log, name, e.Message);
            return 1;
        }
    }

    /// <summary>Whether the exception indicates a bug. For other failures, such as an invalid flag or a port that is in use, the
    /// stack trace is logged only with <c>-v=4</c>.</summary>
    private static bool IsDefect(Exception e) => e is (LoopException or AggregateException) and { InnerException: { } cause }
        ? IsDefect(cause)
        : e is SystemException
            and not (IOException or UnauthorizedAccessException or CryptographicException or SocketException or FormatException);
}
