using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Backends;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Hosting.Tls;
using Yarp.ReverseProxy.Forwarder;

namespace MiniKube.ControlPlane.ApiServer.Composition;

/// <summary>Registers the parts of aggregation.</summary>
internal static class AggregationServices
{
    /// <exception cref="IOException">The client certificate cannot be read.</exception>
    public static void AddAggregation(this IServiceCollection services, AggregationOptions options, StorageParts storage,
        Func<IPAddress, bool> allows)
    {
        ReloadingCertificate? own = options.ProxyClientCertFile.Length == 0
            ? null
            : new ReloadingCertificate(options.ProxyClientCertFile, options.ProxyClientKeyFile);
        Func<X509Certificate2>? identity = own is null ? null : () => own.Current;
        services.AddSingleton<AggregatedApis>();
        services.AddSingleton(s => new AggregatedRequests(s.GetRequiredService<AggregatedApis>(), s.GetRequiredService<IHttpForwarder>(),
            s.GetRequiredService<ServerLifetime>(), c => own?.Current.Equals(c) == true, s.GetRequiredService<TimeProvider>()));
        services.AddSingleton(s => new AggregationLoop(s.GetRequiredService<AggregatedApis>(), storage.Caches,
            s.GetRequiredService<IObjectReader>(),
            s.GetRequiredService<IObjectWriter>(), identity, allows, s.GetRequiredService<TimeProvider>(),
            s.GetRequiredService<ILoggerFactory>().CreateLogger("aggregation"))
        {
            BuiltIn = storage.BuiltIn,
            UsesClusterIps = !options.RoutesToEndpoints,
            Network = s.GetService<IPodNetwork>(),
        });
    }
}
