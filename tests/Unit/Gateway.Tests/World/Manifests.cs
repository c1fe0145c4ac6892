using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace MiniKube.Gateway.Tests.World;

/// <summary>Short ways to write down objects as YAML.</summary>
internal static class Manifests
{
    public const string Addon = """
        {kind: IngressClass, metadata: {name: mk}, spec: {controller: mk.dev/gateway}}
        ---
        kind: Service
        metadata: {name: mk-gateway, namespace: kube-system}
        spec: {type: LoadBalancer}
        status: {loadBalancer: {ingress: [{ip: 192.0.2.7}]}}
        ---
        kind: EndpointSlice
        metadata: {name: mk-gateway, namespace: kube-system, labels: {kubernetes.io/service-name: mk-gateway}}
        endpoints: [{addresses: [192.0.2.101], conditions: {ready: true}}]
        """;

    public const string GatewayClass = "{kind: GatewayClass, metadata: {name: mk}, spec: {controllerName: mk.dev/gateway}}";

    public const string Http = "{name: http, port: 80, protocol: HTTP}";

    /// <summary>A Service with the port 80, and an endpoint for each of these ports on loopback.</summary>
    public static string Service(string name, int[] ports, string ns = "default", string appProtocol = "http") => string.Join("\n---\n",
    [
        Object("Service", $"{ns}/{name}", $"ports: [{{name: web, port: 80, appProtocol: {appProtocol}}}]"),
        .. ports.Select((port, i) => $$"""
            kind: EndpointSlice
            metadata: {name: {{name}}-{{i}}, namespace: {{ns}}, labels: {kubernetes.io/service-name: {{name}} } }
            ports: [{name: web, port: {{port}} }]
            endpoints: [{addresses: [127.0.0.1]}]
            """),
    ]);

    /// <param name="key">A name, or <c>namespace/name</c>.</param>
    public static string Object(string kind, string key, string spec)
    {
        var (ns, name) = key.Split('/') is [var first, var second] ? (first, second) : ("default", key);
        return $"kind: {kind}\nmetadata: {{name: {name}, namespace: {ns}}}\nspec:\n  {spec.ReplaceLineEndings("\n  ")}";
    }

    public static string Backend(string service) => $"{{service: {{name: {service}, port: {{number: 80}}}}}}";

    /// <param name="paths">Each as <c>type path service</c>.</param>
    public static string Rule(string host, params string[] paths) => $"{{host: '{host}', http: {{paths: [" + string.Join(", ",
        paths.Select(p => p.Split(' ')).Select(p => $"{{pathType: {p[0]}, path: {p[1]}, backend: {Backend(p[2])}}}")) + "]}}";

    public static string Ingress(string name, params string[] rules) => Object("Ingress", name, $"rules: [{string.Join(", ", rules)}]");

    public static string GatewayWith(params string[] listeners) =>
        Object("Gateway", "main", $"gatewayClassName: mk\nlisteners: [{string.Join(", ", listeners)}]");

    /// <summary>An HTTPRoute of the Gateway <c>default/main</c>.</summary>
    public static string Route(string key, string rules, string hostnames = "") => Object("HTTPRoute", key,
        $"parentRefs: [{{name: main, namespace: default}}]\nhostnames: [{hostnames}]\nrules:\n{rules}");

    public static string Grant(string ns, string from, string to) => Object("ReferenceGrant", $"{ns}/grant",
        $"from: [{{group: gateway.networking.k8s.io, kind: {from}, namespace: default}}]\nto: [{{group: '', {to}}}]");

    public static string Secret(string name, string subject, string ns = "default")
    {
        using var certificate = Certificates.Create(subject);
        return Secret(name, certificate, ns);
    }

    public static string Secret(string name, X509Certificate2 certificate, string ns = "default")
    {
        using var key = certificate.GetECDsaPrivateKey()!;
        return $"kind: Secret\nmetadata: {{name: {name}, namespace: {ns}}}\n"
            + $"data: {{tls.crt: {Base64(certificate.ExportCertificatePem())}, tls.key: {Base64(key.ExportPkcs8PrivateKeyPem())}}}";
    }

    public static string Authority(string name, X509Certificate2 certificate) =>
        $"kind: ConfigMap\nmetadata: {{name: {name}}}\n"
        + $"data: {{ca.crt: \"{certificate.ExportCertificatePem().ReplaceLineEndings(@"\n")}\"}}";

    public static string Base64(string text) => Convert.ToBase64String(Encoding.ASCII.GetBytes(text));

    /// <param name="annotations">Without the prefix of ingress-nginx, separated by semicolons.</param>
    public static string Nginx(string annotations, string manifest) =>
        With(string.Join(", ", annotations.Split("; ").Select(a => "nginx.ingress.kubernetes.io/" + a)), manifest);

    public static string With(string annotations, string manifest) =>
        manifest.Replace("metadata: {", $"metadata: {{annotations: {{{annotations}}}, ", StringComparison.Ordinal);
}
