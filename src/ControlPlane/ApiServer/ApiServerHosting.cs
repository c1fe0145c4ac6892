using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.Machinery.Hosting;

namespace MiniKube.ControlPlane.ApiServer;

/// <summary>Adds the API server to a host.</summary>
public static class ApiServerHosting
{
    public static IServiceCollection AddApiServer(this IServiceCollection services, ApiServerOptions options) =>
        services.AddComponent((logs, stop) => ApiServerHost.RunAsync(options, logs, stop));

    public static IServiceCollection AddApiServer(this IServiceCollection services, ApiServerOptions options, Embedding embedding) =>
        services.AddComponent((logs, stop) => ApiServerHost.RunAsync(options, embedding, logs, stop));
}
