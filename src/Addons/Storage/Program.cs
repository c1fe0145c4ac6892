using Microsoft.Extensions.Hosting;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Portability;

namespace MiniKube.Addons.Storage;

public static class Program
{
    public static async Task<int> Main(string[] args)
    {
        SystemAuthorities.Defer();
        var flags = FlagBinder.Bind<ProvisionerOptions>("mk-local-provisioner", args, "MK_LOCAL_PROVISIONER");
        if (flags.Options is not { } options) return flags.Report();
        if (options.Validate() is { } error) return new FlagResult<ProvisionerOptions>(null, 1, "Error: " + error).Report();

        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddLocalProvisioner(options);
        return await builder.RunAsProcessAsync("mk-local-provisioner", options.Logging);
    }
}
