using Microsoft.Extensions.Hosting;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Addons.Gateway;

public static class Program
{
    public static async Task<int> Main(string[] args)
    {
        var flags = FlagBinder.Bind<GatewayOptions>("mk-gateway", args, "MK_GATEWAY");
        if (flags.Options is not { } options) return flags.Report();

        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddGateway(options);
        return await builder.RunAsProcessAsync("mk-gateway", options.Logging);
    }
}
