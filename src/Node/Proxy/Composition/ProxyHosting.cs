using Microsoft.Extensions.DependencyInjection;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tracing;

namespace MiniKube.Node.Proxy.Composition;

/// <summary>Adds the proxy to a host.</summary>
public static class ProxyHosting
{
    /// <exception cref="FlagException">The options are not valid.</exception>
    public static IServiceCollection AddProxy(this IServiceCollection services, ProxyOptions options)
    {
        if (options.Validate() is { } problem) throw new FlagException(problem);
        return services.AddComponent(options.Tracing, (logs, stop) => ProxyProcess.RunAsync(options, logs, stop));
    }
}
