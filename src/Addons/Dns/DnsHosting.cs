using Microsoft.Extensions.DependencyInjection;
using MiniKube.Machinery.Hosting;

namespace MiniKube.Addons.Dns;

/// <summary>Adds the cluster's DNS server to a host.</summary>
public static class DnsHosting
{
    public static IServiceCollection AddDns(this IServiceCollection services, DnsOptions options) =>
        services.AddComponent((logs, stop) => DnsProcess.RunAsync(options, logs, stop));
}
