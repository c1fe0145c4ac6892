using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.ControlPlane.ApiServer.Resources.Networking;

public static class IngressResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<Ingress>(),
        Strategy = new IngressStrategy(),
        Printer = new IngressTable(),
        StoragePrefix = "ingress",
    };
}

public sealed class IngressStrategy : TypedStrategy<Ingress>
{
    private const string ClassAnnotation = "kubernetes.io/ingress.class";

    public override bool TracksGeneration => true;

    public override IEnumerable<string> WarnOfAdditions(ApiObject obj, ApiObject? old) =>
        old is null && obj.As<Ingress>() is { Spec.IngressClassName: null } ingress && ingress.Annotations.ContainsKey(ClassAnnotation)
            ? [$"annotation \"{ClassAnnotation}\" is deprecated, please use 'spec.ingressClassName' instead"]
            : [];

    public override IEnumerable<string> WarnOfStatus(ApiObject obj) => AddressWarnings.OfIps(
        obj.As<Ingress>().Status?.LoadBalancer?.Ingress?.Select(ingress => ingress.Ip), i => $"status.loadBalancer.ingress[{i}]");

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old)
    {
        var errors = new FieldErrors();
        errors.Each(FieldPath.Of("status", "loadBalancer", "ingress"), obj.As<Ingress>().Status?.LoadBalancer?.Ingress, (at, ingress) =>
        {
            if (ingress.Ip is { Length: > 0 })
                errors.RuleIfNew(at.Child("ip"), ingress.Ip, AddressRules.Ip);
            errors.HostName(at.Child("hostname"), ingress.Hostname);
        });
        return errors;
    }

    protected override void Validate(RequestContext c, Ingress obj, FieldErrors errors)
    {
        CheckSpec(obj.Spec ?? new IngressSpec(), errors);
        if (obj.Spec?.IngressClassName is { } name && obj.Annotations.TryGetValue(ClassAnnotation, out string? other) && other != name)
            errors.Invalid(FieldPath.Of("annotations", ClassAnnotation), other, "must match `ingressClassName` when both are specified");
    }

    /// <summary>The class and its annotation may differ while an ingress is moved to another class.</summary>
    protected override void ValidateUpdate(RequestContext c, Ingress obj, Ingress old, FieldErrors errors) =>
        CheckSpec(obj.Spec ?? new IngressSpec(), errors);

    private static void CheckSpec(IngressSpec spec, FieldErrors errors)
    {
        if (spec.Rules is null or { Count: 0 } && spec.DefaultBackend is null)
            errors.Invalid(Spec, null, "either `defaultBackend` or `rules` must be specified");
        if (spec.DefaultBackend is { } fallback)
            Backend(fallback, Spec.Child("defaultBackend"), errors);
        for (int i = 0; i < (spec.Rules?.Count ?? 0); i++)
            Rule(spec.Rules![i], Spec.Child("rules").Index(i), errors);
        for (int i = 0; i < (spec.Tls?.Count ?? 0); i++)
            for (int j = 0; j < (spec.Tls![i].Hosts?.Count ?? 0); j++)
                Host(spec.Tls[i].Hosts![j], Spec.Child("tls").Index(i).Child("hosts").Index(j), errors);
        errors.Each(Spec.Child("tls"), spec.Tls,
            (at, tls) => errors.IfSet(at.Child("secretName"), tls.SecretName, NameRules.Dns1123Subdomain));
        errors.IfPresent(Spec.Child("ingressClassName"), spec.IngressClassName, NameRules.Dns1123Subdomain);
    }

    private static void Rule(IngressRule rule, FieldPath path, FieldErrors errors)
    {
        if (!string.IsNullOrEmpty(rule.Host))
        {
            if (System.Net.IPAddress.TryParse(rule.Host, out _))
                errors.Invalid(path.Child("host"), rule.Host, FieldErrors.NotAnAddress);
            else
                Host(rule.Host, path.Child("host"), errors);
        }
        FieldPath paths = path.Child("http").Child("paths");
        if (rule.Http is { Paths.Count: 0 })
            errors.Required(paths);
        for (int i = 0; i < (rule.Http?.Paths.Count ?? 0); i++)
            Path(rule.Http!.Paths[i], paths.Index(i), errors);
    }

    private static void Path(HTTPIngressPath entry, FieldPath path, FieldErrors errors)
    {
        string text = entry.Path ?? "";
        if (string.IsNullOrEmpty(entry.PathType))
            errors.Required(path.Child("pathType"), "pathType must be specified");
        if (entry.PathType is "Exact" or "Prefix")
        {
            if (!text.StartsWith('/'))
                errors.Invalid(path.Child("path"), text, "must be an absolute path");
            foreach (string bad in new[] { "//", "/./", "/../", "%2f", "%2F" })
                if (text.Contains(bad, StringComparison.Ordinal))
                    errors.Invalid(path.Child("path"), text, $"must not contain '{bad}'");
            foreach (string bad in new[] { "/..", "/." })
                if (text.EndsWith(bad, StringComparison.Ordinal))
                    errors.Invalid(path.Child("path"), text, $"cannot end with '{bad}'");
        }
        else if (text.Length > 0 && !text.StartsWith('/'))
            errors.Invalid(path.Child("path"), text, "must be an absolute path");
        if (entry.Backend is { } backend)
            Backend(backend, path.Child("backend"), errors);
    }

    private static void Backend(IngressBackend backend, FieldPath path, FieldErrors errors)
    {
        if (backend is { Resource: not null, Service: not null })
            errors.Invalid(path, "", "cannot set both resource and service backends");
        else if (backend is { Resource: null, Service: null })
            errors.Invalid(path, "", "resource or service backend is required");
        errors.IfPresent(path.Child("resource").Child("apiGroup"), backend.Resource?.ApiGroup, NameRules.Dns1123Subdomain);
        if (backend.Service is not { } service)
            return;
        FieldPath at = path.Child("service");
        if (service.Name.Length > 0)
            errors.Rule(at.Child("name"), service.Name, NameRules.Dns1123Label(service.Name));
        bool hasName = !string.IsNullOrEmpty(service.Port?.Name);
        bool hasNumber = service.Port?.Number is not null and not 0;
        if (hasName && hasNumber)
            errors.Invalid(path, "", "cannot set both port name & port number");
        else if (hasName)
            errors.Rule(at.Child("port").Child("name"), service.Port!.Name, NameRules.PortName(service.Port.Name!));
        else if (hasNumber)
            errors.Port(at.Child("port").Child("number"), service.Port!.Number!.Value);
        else
            errors.Required(path, "port name or number is required");
    }

    private static void Host(string host, FieldPath path, FieldErrors errors)
    {
        string rest = host.StartsWith("*.", StringComparison.Ordinal) ? host[2..] : host;
        errors.Rule(path, host, NameRules.Dns1123Subdomain(rest));
    }
}
