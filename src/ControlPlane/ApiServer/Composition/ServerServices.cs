using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Backends;
using MiniKube.ControlPlane.ApiServer.Backends.Kubelets;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Services;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.ControlPlane.ApiServer.Composition;

/// <summary>The services of handlers, authorizers and plugins.</summary>
public static class ServerServices
{
    public static ServiceProvider Build(ApiServerOptions options, StorageParts storage, ServerLifetime lifetime, TimeProvider time,
        ILoggerFactory logs, IPodNetwork? network = null)
    {
        Func<IPAddress, bool> allows = options is { HasTenants: true, TrustsLoopback: false } ? RemoteAddress.IsRemote : _ => true;
        var services = new ServiceCollection();
        services.AddSingleton(options);
        services.AddSingleton<IValidationOptions>(options);
        services.AddSingleton(options.ReadFeatures());
        services.AddSingleton(time);
        services.AddSingleton(lifetime);
        services.AddSingleton<IObjectReader>(storage.Reader);
        services.AddSingleton(storage.Served);
        services.AddSingleton<IObjectWriter>(s => new ServerWriter(storage.Registry, storage.Reader, s, time)
        {
            IsStrict = options.HasTenants,
            HasGuards = options.HasGuards,
        });
        services.AddSingleton(ServiceNetwork.Parse(options.ServiceClusterIpRange, options.ServiceNodePortRange));
        services.AddSingleton(_ => new KubeletClient(options, time, allows, options.HasTenants ? new() : null));
        InputTurns? turns = options.HasTenants ? new() : null;
        services.AddSingleton(_ => new BackendClient(RemoteAddress.IsRemote, turns, network)); // as in Kubernetes
        services.AddSingleton(new WebhookClients(storage.Reader, time, allows)
        {
            UsesClusterIps = !options.Aggregation.RoutesToEndpoints,
            Network = network,
            HasConversionTurns = options.HasTenants,
            Calls = storage.Metrics.Counter("rest_client_requests_total", "HTTP requests to webhooks.", "code", "method", "host"),
        });
        if (network is not null)
            services.AddSingleton(network);
        services.AddHttpForwarder();
        services.AddAggregation(options.Aggregation, storage, allows);
        services.AddSingleton(logs);
        services.AddSingleton(typeof(ILogger<>), typeof(NullLogger<>)); // the forwarder would log whole URLs
        var instruments = new Instruments(time, storage.Metrics, logs.CreateLogger("security"));
        services.AddSingleton(instruments);
        if (options.Audit != new AuditOptions())
            services.AddSingleton(_ => new Auditor(options.Audit, instruments,
                options.HasTenants ? IAuditBacklog () => new AuditBacklog() : null));
        services.AddSecurity(options.Authentication, options.Authorization);
        services.AddAdmission(options.Admission, options.HasGuards, options.HasTenants);
        return services.BuildServiceProvider();
    }
}
