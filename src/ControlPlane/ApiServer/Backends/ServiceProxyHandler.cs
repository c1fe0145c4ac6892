using System.Globalization;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Backends;

/// <summary>services/proxy: any ready endpoint of the Service, on the requested port or the only one.</summary>
public sealed class ServiceProxyHandler : BackendProxyHandler
{
    protected override async ValueTask<string> LocateAsync(RequestContext context, CancellationToken cancellationToken)
    {
        var target = BackendName.Parse(context.Name, "service");
        StoredObject found =
            await context.Objects.FindAsync(context.Objects.Resource("", "services"), context.Namespace, target.Name, cancellationToken)
                ?? throw ApiErrors.NotFound(new GroupResource("", "services"), target.Name);
        ServicePort port = Port(found.As<Service>(), target.Port);
        if (context.Services.GetService<IPodNetwork>()?.Locate(found.As<Service>(), port) is { } located)
            return Url(target.Scheme, located.Host, located.Port);
        var ready = await ReadyEndpoints.FindAsync(context.Objects, context.Namespace, target.Name, port.Name, cancellationToken);
        DnsEndPoint chosen = ready[Random.Shared.Next(ready.Count)];
        return Url(target.Scheme, chosen.Host, chosen.Port);
    }

    private static ServicePort Port(Service service, string wanted)
    {
        IReadOnlyList<ServicePort> ports = service.Spec?.Ports ?? [];
        ServicePort? port = wanted.Length == 0
            ? ports.Count == 1 ? ports[0] : ports.FirstOrDefault(p => string.IsNullOrEmpty(p.Name))
            : ports.FirstOrDefault(p => p.Name == wanted || p.Port.ToString(CultureInfo.InvariantCulture) == wanted);
        return port ?? throw ApiErrors.ServiceUnavailable($"no service port \"{wanted}\" found for service \"{service.Name}\"");
    }
}
