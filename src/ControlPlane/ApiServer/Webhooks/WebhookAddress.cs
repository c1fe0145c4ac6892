using System.Globalization;
using System.Net;
using MiniKube.ControlPlane.ApiServer.Backends;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Webhooks;

/// <summary>Connects to a webhook: to the host of its URL, or to a ready endpoint of its Service.</summary>
/// <param name="allows">The addresses that connections are allowed to. A URL may also name the loopback address itself, for a
/// webhook that runs beside this server, as in the tests of operators.</param>
internal sealed class WebhookAddress(IWebhookClientConfig config, IObjectReader objects, Func<IPAddress, bool> allows)
{
    private const int DefaultPort = 443;

    /// <summary>The certificate of a Service has to contain the name in this URL.</summary>
    public Uri Url { get; } = WithCleanPath(config.Service is { } service
        ? new Uri(string.Create(CultureInfo.InvariantCulture,
            $"https://{HostOf(service) ?? "service.invalid"}:{service.Port ?? DefaultPort}/{service.Path?.TrimStart('/')}"))
        : new Uri(config.Url ?? ""));

    public bool UsesClusterIp { get; init; }

    public IPodNetwork? Network { get; init; }

    public async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        if (config.Service is not { } reference)
            return await ProxyableAddress.ConnectAsync(context.DnsEndPoint, Url.IsLoopback ? IPAddress.IsLoopback : allows, Network,
                cancellationToken);
        StoredObject? found = HostOf(reference) is null
            ? null
            : await objects.FindAsync(objects.Resource("", "services"), reference.Namespace, reference.Name, cancellationToken);
        if (found is null)
            throw ApiErrors.NotFound(new GroupResource("", "services"), reference.Name);
        int wanted = reference.Port ?? DefaultPort;
        Service service = found.As<Service>();
        if (service.Spec is { Type: "ExternalName", ExternalName: { } name })
            return await ConnectToAnyAsync([new DnsEndPoint(name, wanted)], cancellationToken);
        ServicePort port = service.Spec?.Ports?.FirstOrDefault(p => p.Port == wanted)
            ?? throw ApiErrors.ServiceUnavailable($"no service port {wanted} found for service \"{reference.Name}\"");
        if (Network?.Locate(service, port) is { } located)
            return await ConnectToAnyAsync([located], cancellationToken);
        if (UsesClusterIp)
            return service.Spec?.ClusterIP is { Length: > 0 } address and not "None"
                ? await ConnectToAnyAsync([new DnsEndPoint(address, wanted)], cancellationToken)
                : throw ApiErrors.ServiceUnavailable("cannot route to service with ClusterIP \"None\"");
        var ready = await ReadyEndpoints.FindAsync(objects, reference.Namespace, reference.Name, port.Name, cancellationToken);
        return await ConnectToAnyAsync(ready, cancellationToken);
    }

    private ValueTask<Stream> ConnectToAnyAsync(IReadOnlyList<DnsEndPoint> endpoints, CancellationToken cancellationToken) =>
        ProxyableAddress.ConnectToAnyAsync(endpoints, Url.Host, allows, Network, cancellationToken);

    /// <summary>As in Kubernetes, empty segments are dropped. envtest relies on this: its URLs have two slashes after the port.</summary>
    private static Uri WithCleanPath(Uri url) => new(
        $"{url.GetLeftPart(UriPartial.Authority)}/{string.Join('/', url.AbsolutePath.Split('/', StringSplitOptions.RemoveEmptyEntries))}");

    /// <summary>Null if no Service can have this name, as with a placeholder.</summary>
    private static string? HostOf(IWebhookService service) =>
        (NameRules.Dns1123Label(service.Name) ?? NameRules.Dns1123Label(service.Namespace)) is null
            ? $"{service.Name}.{service.Namespace}.svc"
            : null;
}
