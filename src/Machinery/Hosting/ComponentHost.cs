using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Hosting.Logging;

namespace MiniKube.Machinery.Hosting;

/// <summary>Runs a component's body as a process, in a host of its own.</summary>
[Obsolete("Add the body to a host with AddComponent, and run the host with RunAsProcessAsync.")]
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
    public static Task<int> RunAsync(string name, ILoggerFactory logs, Func<CancellationToken, Task> body, bool trimsAfterBursts = false)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddComponent((_, stop) => body(stop));
        return builder.RunAsProcessAsync(name, logs, trimsAfterBursts);
    }
}
