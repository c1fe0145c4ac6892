using Microsoft.Extensions.DependencyInjection;
using MiniKube.Machinery.Hosting;

namespace MiniKube.Addons.Gateway;

/// <summary>Adds the server for Ingresses and Gateways to a host.</summary>
public static class GatewayHosting
{
    public static IServiceCollection AddGateway(this IServiceCollection services, GatewayOptions options) =>
        services.AddComponent((logs, stop) => GatewayProcess.RunAsync(options, logs, stop));
}
