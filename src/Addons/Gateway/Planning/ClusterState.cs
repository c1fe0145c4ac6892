using System.Net.Security;
using MiniKube.Addons.Gateway.Passwords;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers.Gateways;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>Why something is refused, as the reason and message of a condition or an event.</summary>
internal sealed record Problem(string Reason, string Message)
{
    /// <summary>Names the members of the records that are not known, and therefore not honored; null if there are none.</summary>
    public static Problem? OfUnknown(string reason, params IEnumerable<ApiRecord?> records) =>
        records.SelectMany(r => r?.UnknownFields?.Keys.ToList() ?? []).Distinct().ToList() is { Count: > 0 } names
            ? new Problem(reason, $"unsupported field: {string.Join(", ", names)}")
            : null;

    public static Problem NotPermitted(string kind, string ns, string name) =>
        new("RefNotPermitted", $"no ReferenceGrant permits the reference to {kind} {ns}/{name}");

    /// <summary>Names the annotations with rules that are not honored; null if there are none.</summary>
    public static Problem? OfUnenforced(string reason, IReadOnlyList<string> annotations) =>
        annotations.Count == 0 ? null : new Problem(reason, $"{IngressAccessControl.Explain(annotations)}. {IngressAccessControl.Remedy}");
}

/// <summary>The certificate of a Secret, or why it has none.</summary>
internal sealed record SecretCertificate(SslStreamCertificateContext? Context, string? Error = null)
{
    /// <summary>The users in its key <c>auth</c>. Null if the Secret cannot be read, which the error then explains.</summary>
    public UserList? UserFile { get; init; }

    /// <summary>Its keys as users; null likewise.</summary>
    public UserList? UserMap { get; init; }
}

/// <summary>The authorities in a ConfigMap, or why it has none.</summary>
internal sealed record AuthorityBundle(Authorities? Authorities, string? Error = null);

/// <summary>What a plan is made from.</summary>
/// <param name="Certificates">Has an entry for each of the demand's Secrets.</param>
/// <param name="Addresses">The IP addresses or host names at which clients reach the add-on.</param>
internal sealed record ClusterState(GatewayDemand Demand, IReadOnlyCollection<RouteObject> Routes, ILister<Service> Services,
    IReadOnlyDictionary<(string Namespace, string Name), SecretCertificate> Certificates, IReadOnlyList<string> Addresses,
    DateTimeOffset Now)
{
    /// <summary>Has an entry for each of the demand's ConfigMaps.</summary>
    public IReadOnlyDictionary<(string Namespace, string Name), AuthorityBundle> Bundles { get; init; } =
        new Dictionary<(string, string), AuthorityBundle>();

    /// <param name="owner">A Gateway or a ListenerSet.</param>
    /// <param name="reason">For a reference that is invalid.</param>
    public (SslStreamCertificateContext? Certificate, Problem? Problem) FindCertificate(IKubeObject owner, ObjectRef reference,
        string reason)
    {
        var ns = reference.Namespace ?? owner.Namespace;
        if (!GatewayApi.IsSecret(reference))
            return (null, new(reason, $"unsupported kind of certificate: {reference.Group}/{reference.Kind}"));
        if (!Demand.MayUse(owner, reference, "Secret")) return (null, Problem.NotPermitted("Secret", ns, reference.Name));

        var secret = Certificates.GetValueOrDefault((ns, reference.Name));
        return secret?.Context is null ? (null, new(reason, secret?.Error ?? "the Secret has no name")) : (secret.Context, null);
    }

    /// <summary>Joins the authorities of the valid references, and names the first invalid one.</summary>
    /// <param name="kindReason">For a reference that is not to a ConfigMap.</param>
    public (Authorities? Authorities, Problem? Problem) FindAuthorities(IKubeObject owner, IEnumerable<ObjectRef> references,
        string kindReason)
    {
        List<Authorities> found = [];
        Problem? problem = null;
        foreach (var reference in references)
        {
            var ns = reference.Namespace ?? owner.Namespace;
            var bundle = Bundles.GetValueOrDefault((ns, reference.Name));
            if (!GatewayApi.IsConfigMap(reference)) problem ??= new(kindReason, $"unsupported kind: {reference.Kind}; use a ConfigMap");
            else if (!Demand.MayUse(owner, reference, "ConfigMap")) problem ??= Problem.NotPermitted("ConfigMap", ns, reference.Name);
            else if (bundle?.Authorities is null) problem ??= new("InvalidCACertificateRef", bundle?.Error ?? "the ConfigMap has no name");
            else found.Add(bundle.Authorities);
        }

        return (found.Count > 1 ? new(string.Join('\n', found.Select(each => each.Pem))) : found.FirstOrDefault(), problem);
    }

    /// <summary>Finds the port of a Service by its number, or else by its name.</summary>
    public (Backend? Backend, Problem? Problem) FindBackend(string ns, string name, int? number, string? portName = null,
        string transport = "TCP")
    {
        var key = $"{ns}/{name}";
        if (Services.Get(key) is not { Spec: { } service } found) return (null, new("BackendNotFound", $"Service {key} not found"));
        if (Problem.OfUnenforced(IngressAccessControl.Reason, IngressAccessControl.Unenforced(found)) is { } guarded)
            return (null, guarded with { Message = $"Service {key}: {guarded.Message}" });
        var port = service.Ports?.FirstOrDefault(p => (p.Protocol ?? "TCP") == transport
            && (number > 0 ? p.Port == number : p.Name == portName));
        var isExternal = service.Type == "ExternalName";
        if (isExternal && number > 0) port ??= new ServicePort { Port = number.Value };
        if (port is null) return (null, new("BackendNotFound", $"Service {key} has no {transport} port {portName}{number}"));
        var protocol = IngressSettings.ProtocolOf(found) ?? port.AppProtocol?.ToLowerInvariant();
        var isHttp2 = protocol is "kubernetes.io/h2c" or "h2c" or "grpc" or "grpcs" or "h2";
        var isTls = protocol is "https" or "tls" or "grpcs" or "h2" or "kubernetes.io/wss" or "wss";
        var isPlain = protocol is null or "http" or "http2" or "tcp" or "kubernetes.io/ws" or "ws" or "grpc-web";
        return (new Backend(key, port.Name ?? "", isHttp2)
        {
            IsTls = isTls,
            IsUdp = transport == "UDP",
            Sticky = IngressSettings.StickyCookieOf(found),
            UnknownProtocol = isHttp2 || isTls || isPlain ? null : port.AppProtocol,
            ExternalAddress = isExternal ? $"{service.ExternalName}:{(port.TargetPort?.Int is > 0 and var to ? to : port.Port)}" : null,
        }, null);
    }
}
