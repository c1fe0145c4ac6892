using Microsoft.Extensions.Hosting;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Portability;

namespace MiniKube.ControlPlane.CloudControllerManager;

public static class Program
{
    public static async Task<int> Main(string[] args)
    {
        SystemAuthorities.Defer();
        const string Name = "mk-cloud-controller-manager";
        var flags = FlagBinder.Bind<CloudControllerManagerOptions>(Name, args, "MK_CLOUD_CONTROLLER_MANAGER");
        if (flags.Options is not { } options) return flags.Report();
        if (options.Validate() is { } error) return new FlagResult<CloudControllerManagerOptions>(null, 1, "Error: " + error).Report();

        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddCloudControllerManager(options);
        return await builder.RunAsProcessAsync(Name, options.Process.Logging);
    }
}
