using Microsoft.Extensions.Hosting;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Portability;
using MiniKube.Node.Proxy.Composition;

namespace MiniKube.Node.Proxy;

public static class Program
{
    public static async Task<int> Main(string[] args)
    {
        SystemAuthorities.Defer();
        var flags = FlagBinder.Bind<ProxyOptions>("mk-proxy", args, "MK_PROXY");
        if (flags.Options is not { } options) return flags.Report();
        if (options.Validate() is { } error) return new FlagResult<ProxyOptions>(null, 1, "Error: " + error).Report();

        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddProxy(options);
        return await builder.RunAsProcessAsync("mk-proxy", options.Logging);
    }
}
