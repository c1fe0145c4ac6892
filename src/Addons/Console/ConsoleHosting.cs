using Microsoft.Extensions.DependencyInjection;
using MiniKube.Addons.Console.Configuration;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Addons.Console;

/// <summary>Adds the console to a host.</summary>
public static class ConsoleHosting
{
    /// <exception cref="FlagException">The options are not valid.</exception>
    public static IServiceCollection AddClusterConsole(this IServiceCollection services, ConsoleOptions options)
    {
        if (options.Validate() is { } problem) throw new FlagException(problem);
        return services.AddComponent((logs, stop) => ConsoleProcess.RunAsync(options, logs, stop));
    }
}
