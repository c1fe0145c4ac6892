using Microsoft.Extensions.Hosting;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Portability;

namespace MiniKube.Addons.Dns;

public static class Program
{
    public static async Task<int> Main(string[] args)
    {
        SystemAuthorities.Defer();
        var flags = FlagBinder.Bind<DnsOptions>("mk-dns", args, "MK_DNS");
        if (flags.Options is not { } options) return flags.Report();

        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddDns(options);
        return await builder.RunAsProcessAsync("mk-dns", options.Logging);
    }
}
