using Microsoft.Extensions.Hosting;
using MiniKube.Addons.Console.Configuration;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Portability;

namespace MiniKube.Addons.Console;

public static class Program
{
    public static async Task<int> Main(string[] args)
    {
        SystemAuthorities.Defer();
        var flags = FlagBinder.Bind<ConsoleOptions>("mk-console", args, "MK_CONSOLE");
        if (flags.Options is not { } options) return flags.Report();
        if (options.Validate() is { } error) return new FlagResult<ConsoleOptions>(null, 1, "Error: " + error).Report();

        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddClusterConsole(options);
        return await builder.RunAsProcessAsync("mk-console", options.Logging);
    }
}
