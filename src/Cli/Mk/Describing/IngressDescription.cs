using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>Ingresses, with the endpoints of their backends, and IngressClasses.</summary>
internal static class IngressDescription
{
    /// <summary>The names of the Services that <see cref="Of"/> needs.</summary>
    public static IEnumerable<string> ServiceNames(Ingress ingress) => (ingress.Spec?.Rules ?? [])
        .SelectMany(rule => rule.Http?.Paths ?? []).Select(path => path.Backend).Append(ingress.Spec?.DefaultBackend)
        .Select(backend => backend?.Service?.Name).OfType<string>().Distinct();

    public static TabbedText Of(Ingress ingress, IReadOnlyDictionary<string, Fetched<BackendService>> services)
    {
        var spec = ingress.Spec ?? new();
        var fallback = spec.DefaultBackend is null ? "<default>" : Backend(spec.DefaultBackend, services);
        var addresses = (ingress.Status?.LoadBalancer?.Ingress ?? []).Select(i => Pieces.IfAny(i.Ip) ?? Pieces.IfAny(i.Hostname));
        var text = new TabbedText().Fields(0, ("Name", ingress.Name)).Labels(ingress.Labels).Fields(0, ("Namespace", ingress.Namespace),
            ("Address", string.Join(',', addresses.OfType<string>().Distinct().Order(StringComparer.Ordinal))),
            ("Ingress Class", spec.IngressClassName ?? Pieces.None), ("Default backend", fallback));
        if (spec.Tls is { Count: > 0 } certificates) text.Add(0, "TLS:").Lines(1, certificates.Select(Tls));
        List<IngressRule> rules = [.. (spec.Rules ?? []).Where(rule => rule.Http is not null)];
        text.Add(0, "Rules:").Table(1, "Host\tPath\tBackends", rules.Count == 0 ? [$"*\t*\t{fallback}"] : []);
        foreach (var rule in rules)
            text.Add(1, $"{Pieces.IfAny(rule.Host) ?? "*"}\t")
                .Lines(2, rule.Http!.Paths.Select(path => $"\t{path.Path} \t{Backend(path.Backend, services)}"));
        return text.Annotations(ingress.Annotations);
    }

    public static TabbedText Class(IngressClass item)
    {
        var parameters = item.Spec?.Parameters;
        return Pieces.Head(item).LabelsAndAnnotations(item).Fields(0, ("Controller", item.Spec?.Controller ?? ""))
            .Section("Parameters", ("APIGroup", parameters?.ApiGroup), ("Kind", parameters?.Kind), ("Name", parameters?.Name));
    }

    private static string Tls(IngressTLS tls) =>
        $"{(tls.SecretName is { Length: > 0 } secret ? $"{secret} terminates" : "SNI routes")} {string.Join(',', tls.Hosts ?? [])}";

    private static string Backend(IngressBackend? backend, IReadOnlyDictionary<string, Fetched<BackendService>> services) => backend switch
    {
        { Service: { } service } => $"{service.Name}:{(service.Port?.Number > 0 ? $"{service.Port.Number}" : service.Port?.Name)} "
            + $"({Endpoints(service.Port, services[service.Name])})",
        { Resource: { } other } => $"APIGroup: {other.ApiGroup ?? Pieces.None}, Kind: {other.Kind}, Name: {other.Name}",
        _ => "",
    };

    private static string Endpoints(ServiceBackendPort? wanted, Fetched<BackendService> backend)
    {
        if (backend.Value is not var (service, slices)) return $"<error: {backend.Error?.Message}>";
        var port = service.Spec?.Ports?.LastOrDefault(p => p.Port == wanted?.Number || (p.Name is [_, ..] && p.Name == wanted?.Name));
        return ServiceDescription.Endpoints(port?.Name ?? "", slices);
    }
}

internal sealed record BackendService(Service Service, IReadOnlyList<EndpointSlice> Slices);
