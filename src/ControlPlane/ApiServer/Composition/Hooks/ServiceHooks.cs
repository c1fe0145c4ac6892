using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Services;

namespace MiniKube.ControlPlane.ApiServer.Composition.Hooks;

/// <summary>The startup tasks for Services.</summary>
public static class ServiceHooks
{
    public static IReadOnlyList<IStartupTask> All(ApiServerOptions options, IServiceProvider services, ILogger log)
    {
        IObjectReader reader = services.GetRequiredService<IObjectReader>();
        IObjectWriter writer = services.GetRequiredService<IObjectWriter>();
        (string? address, int port) = Endpoint(options);
        var repair = new ServiceRepair(reader, writer, services.GetRequiredService<TimeProvider>(), log);
        return [new KubernetesService(reader, writer, services.GetRequiredService<ServiceNetwork>(), address, port, log), repair];
    }

    private static (string? Address, int Port) Endpoint(ApiServerOptions options)
    {
        if (options.ControlPlaneEndpoint.Length == 0)
            return (null, options.SecurePort);
        var endpoint = IPEndPoint.Parse(options.ControlPlaneEndpoint);
        return (endpoint.Address.ToString(), endpoint.Port);
    }
}
