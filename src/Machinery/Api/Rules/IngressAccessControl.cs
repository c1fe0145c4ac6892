using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>Decides which objects the gateway refuses: those with an annotation for an Ingress controller that is neither honored
/// (<see cref="NginxAccess"/>, <see cref="IngressSettings"/>) nor known to be harmless (<see cref="ControllerAnnotations"/>).</summary>
public static partial class IngressAccessControl
{
    /// <summary>The reason of the event about a refused object.</summary>
    public const string Reason = "AccessControlNotEnforced";

    public const string Remedy = "If its value is invalid, correct it. Otherwise, use the class of a controller that honors it, "
        + "or move the rule into the backend and remove the annotation. Without the annotation, the rule applies to nobody";

    /// <summary>In <c>spec.controller</c> of the gateway's IngressClasses.</summary>
    public const string ControllerName = "mk.dev/gateway";

    private const RegexOptions Options = RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture;

    /// <summary>The Ingresses that the gateway is responsible for, by their class or by default.</summary>
    public static IReadOnlyList<Ingress> OfGateway(IReadOnlyCollection<IngressClass> classes, IEnumerable<Ingress> ingresses)
    {
        var own = classes.Where(c => c.Spec?.Controller == ControllerName).Select(c => c.Name).ToHashSet(StringComparer.Ordinal);
        var defaults = classes.Where(c => c.Annotations.GetValueOrDefault("ingressclass.kubernetes.io/is-default-class") == "true")
            .ToList();
        var isDefault = own.Count > 0 && (defaults.Count == 0 || defaults.Exists(c => own.Contains(c.Name)));
        return [.. ingresses.Where(i => ClassOf(i) is { } name ? own.Contains(name) : isDefault)];
    }

    /// <summary>Null if the Ingress names no class.</summary>
    public static string? ClassOf(Ingress ingress) =>
        ingress.Spec?.IngressClassName ?? ingress.Annotations.GetValueOrDefault("kubernetes.io/ingress.class");

    /// <summary>The keys of its own annotations for which it is refused, sorted. A canary has the settings of its main Ingress, so its
    /// other annotations do not count. Flagger, for example, copies them all.</summary>
    public static IReadOnlyList<string> Unenforced(Ingress ingress) => IngressSettings.Of(ingress).Canary is not null
        ? []
        : [.. Unenforced(ingress.Annotations).Except(NginxAccess.Of(ingress).Keys)];

    public static IReadOnlyList<string> Unenforced(Service service) =>
        [.. KeysWith(AnnotationEffect.Rule, service.Annotations).Where(IsReadFromServices).Except(IngressSettings.ProtocolKeysOf(service))];

    /// <summary>No annotation is enforced on a route.</summary>
    public static IReadOnlyList<string> UnenforcedOnRoute(IReadOnlyDictionary<string, string> annotations) =>
        [.. KeysWith(AnnotationEffect.Rule, annotations)];

    /// <summary>It includes the keys of <see cref="NginxAccess"/>, which are enforced only for Ingresses.</summary>
    public static IReadOnlyList<string> Unenforced(IReadOnlyDictionary<string, string> annotations) =>
        [.. KeysWith(AnnotationEffect.Rule, annotations).Except(new IngressSettings(annotations).Keys)];

    /// <summary>The keys of the harmless annotations without which it is served, sorted.</summary>
    public static IReadOnlyList<string> Ignored(Ingress ingress) =>
        [.. KeysWith(AnnotationEffect.Harmless, ingress.Annotations).Except(IngressSettings.Of(ingress).Keys)];

    /// <summary>Only some controllers read the annotations of a backend.</summary>
    public static bool IsReadFromServices(string key) => ReadFromServices().IsMatch(key);

    /// <summary>Why Ingresses are not served, by their keys: for their own annotations, for those of their Services, or for those that
    /// they would inherit from another Ingress.</summary>
    /// <param name="ingresses">All those <see cref="OfGateway"/>.</param>
    /// <param name="findService">Takes <c>namespace/name</c>.</param>
    public static IReadOnlyDictionary<string, string> Refusals(IReadOnlyCollection<Ingress> ingresses, Func<string, Service?> findService)
    {
        var guarded = ingresses.Select(i => (Ingress: i, Keys: Unenforced(i.Annotations))).Where(g => g.Keys.Count > 0).ToList();
        var byHost = guarded.SelectMany(g => HostsOf(g.Ingress).Select(host => (host, g))).ToLookup(x => x.host, x => x.g);
        Dictionary<string, string> refusals = new(StringComparer.Ordinal);
        foreach (var ingress in ingresses)
        {
            var ofServices = ServicesOf(ingress).Select(findService).OfType<Service>()
                .SelectMany(service => Unenforced(service).Select(key => $"{key} of Service {service.Key}"));
            var inherited = HostsOf(ingress).SelectMany(host => byHost[host]).Where(g => g.Ingress.Key != ingress.Key)
                .SelectMany(g => g.Keys.Where(k => Inherits(ingress, g.Ingress, k)).Select(k => $"{k} of Ingress {g.Ingress.Key}"));
            List<string> causes = [.. Unenforced(ingress), .. ofServices];
            if (causes.Count == 0) causes.AddRange(inherited.Take(1));
            string[] errors = [.. NginxAccess.Of(ingress).Errors, .. IngressSettings.Of(ingress).Errors];
            if (causes.Count > 0) refusals[ingress.Key] = string.Join("; ", [Explain(causes), .. errors]);
        }

        return refusals;
    }

    public static string Explain(IEnumerable<string> annotations) =>
        $"the gateway does not honor an annotation that may control access, encryption or routing: {string.Join(", ", annotations)}";

    /// <summary>Whether it is meant to take a share of the requests of another Ingress, under that one's settings.</summary>
    public static bool IsCanary(Ingress ingress) => ingress.Annotations.Keys.Any(key => key.EndsWith("/canary", StringComparison.Ordinal)
        && ControllerAnnotations.EffectOf(key, ingress.Annotations) == AnnotationEffect.Rule);

    private static IEnumerable<string> KeysWith(AnnotationEffect effect, IReadOnlyDictionary<string, string> annotations) =>
        annotations.Keys.Where(key => ControllerAnnotations.EffectOf(key, annotations) == effect).Order(StringComparer.Ordinal);

    private static IEnumerable<string> HostsOf(Ingress ingress) =>
        (ingress.Spec?.Rules ?? []).Select(r => r.Host ?? "").DefaultIfEmpty("").Distinct();

    private static IEnumerable<(string Host, string Path)> PathsOf(Ingress ingress) => (ingress.Spec?.Rules ?? [])
        .SelectMany(r => (r.Http?.Paths ?? []).Select(p => (r.Host ?? "", (p.Path ?? "").TrimEnd('/') + "/"))).DefaultIfEmpty(("", "/"));

    private static IEnumerable<string> ServicesOf(Ingress ingress) => (ingress.Spec?.Rules ?? []).SelectMany(r => r.Http?.Paths ?? [])
        .Select(p => p.Backend?.Service?.Name).Append(ingress.Spec?.DefaultBackend?.Service?.Name).OfType<string>().Distinct()
        .Select(name => $"{ingress.Namespace}/{name}");

    /// <summary>For two Ingresses that share a host. ACME challenges are public, and certificates would expire without them.</summary>
    private static bool Inherits(Ingress ingress, Ingress from, string key)
    {
        if (IsCanary(from) || PathsOf(ingress).All(p => p.Path.StartsWith("/.well-known/acme-challenge/", StringComparison.Ordinal)))
            return false;
        return WholeHost().IsMatch(key) || from.Annotations.GetValueOrDefault("nginx.org/mergeable-ingress-type") == "master";
    }

    [GeneratedRegex("""
        konghq | haproxy | traefik | ngrok | contour | cloud\.google\.com/backend-config | ^(alb\.)?ingress\.kubernetes\.io/
        """, Options)]
    private static partial Regex ReadFromServices();

    [GeneratedRegex("""
        auth-tls- | client-ca | server-snippet | tls\.options | mutual-auth | /domain- | /ssl-(passthrough|ciphers|protocols) | ssl-profile
        """, Options)]
    private static partial Regex WholeHost();
}
