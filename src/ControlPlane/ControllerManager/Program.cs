using Microsoft.Extensions.Hosting;
using MiniKube.ControlPlane.ControllerManager.Composition;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Portability;

namespace MiniKube.ControlPlane.ControllerManager;

public static class Program
{
    public static async Task<int> Main(string[] args)
    {
        SystemAuthorities.Defer();
        var flags = FlagBinder.Bind<ControllerManagerOptions>("mk-controller-manager", args, "MK_CONTROLLER_MANAGER");
        if (flags.Options is not { } options) return flags.Report();
        if (options.Validate() is { } error) return new FlagResult<ControllerManagerOptions>(null, 1, "Error: " + error).Report();

        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddControllerManager(options);
        return await builder.RunAsProcessAsync("mk-controller-manager", options.Process.Logging);
    }
}
