using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.Machinery.Hosting.Tracing;

namespace MiniKube.ControlPlane.ApiServer.Composition;

/// <summary>Adds the API server to a host.</summary>
public static class ApiServerHosting
{
    public static IServiceCollection AddApiServer(this IServiceCollection services, ApiServerOptions options) =>
        services.AddApiServer(options, new Embedding());

    public static IServiceCollection AddApiServer(this IServiceCollection services, ApiServerOptions options, Embedding embedding) =>
        services.AddComponent(options.Tracing, "apiserver", () => TracingConfiguration.Load(options.TracingConfigFile),
            (logs, stop) => ApiServerHost.RunAsync(options, embedding, logs, stop));
}
