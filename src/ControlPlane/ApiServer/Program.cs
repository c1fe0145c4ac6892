using Microsoft.Extensions.Hosting;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Portability;

namespace MiniKube.ControlPlane.ApiServer;

public static class Program
{
    public static async Task<int> Main(string[] args)
    {
        SystemAuthorities.Defer();
        var flags = FlagBinder.Bind<ApiServerOptions>("mk-apiserver", args, "MK_APISERVER");
        if (flags.Options is not { } options) return flags.Report();

        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddApiServer(options);
        return await builder.RunAsProcessAsync("mk-apiserver", options.Logging, trimsAfterBursts: true);
    }
}
