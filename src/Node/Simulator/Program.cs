using Microsoft.Extensions.Hosting;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Portability;
using MiniKube.Node.Simulator.Configuration;

namespace MiniKube.Node.Simulator;

public static class Program
{
    public static async Task<int> Main(string[] args)
    {
        SystemAuthorities.Defer();
        var flags = FlagBinder.Bind<SimulatorOptions>("mk-simulator", args, "MK_SIMULATOR");
        if (flags.Options is not { } options) return flags.Report();
        if (options.Validate() is { } error) return new FlagResult<SimulatorOptions>(null, 1, "Error: " + error).Report();

        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddSimulator(options);
        return await builder.RunAsProcessAsync("mk-simulator", options.Logging);
    }
}
