using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Types.Networking;

[Doc("Rules for HTTP traffic from outside to Services.")]
[ApiType("io.k8s.api.networking.v1.Ingress")]
[ApiKind("networking.k8s.io", "v1", "Ingress")]
public sealed partial record Ingress : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The rules.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public IngressSpec? Spec { get; init; }

    [Doc("Where the load balancer can be reached.")]
    [JsonPropertyName("status"), Field(3)]
    public IngressStatus? Status { get; init; }
}

[ApiType("io.k8s.api.networking.v1.IngressSpec")]
public sealed partial record IngressSpec : ApiRecord
{
    [Doc("The backend for requests that match no rule.")]
    [JsonPropertyName("defaultBackend"), Field(1)]
    public IngressBackend? DefaultBackend { get; init; }

    [Doc("Hosts with TLS and the Secrets with their certificates.")]
    [JsonPropertyName("tls"), Field(2, List = "atomic")]
    public IReadOnlyList<IngressTLS>? Tls { get; init; }

    [Doc("Rules by host and path.")]
    [JsonPropertyName("rules"), Field(3, List = "atomic")]
    public IReadOnlyList<IngressRule>? Rules { get; init; }

    [Doc("The IngressClass whose controller takes care of it.")]
    [JsonPropertyName("ingressClassName"), Field(4, Zero = Zero.Kept)]
    public string? IngressClassName { get; init; }
}

[ApiType("io.k8s.api.networking.v1.IngressStatus")]
public sealed partial record IngressStatus : ApiRecord
{
    [JsonPropertyName("loadBalancer"), Field(1, Zero = Zero.Implied)]
    public IngressLoadBalancerStatus? LoadBalancer { get; init; }
}

[ApiType("io.k8s.api.networking.v1.IngressList")]
[ApiKind("networking.k8s.io", "v1", "IngressList")]
public sealed partial record IngressList : ApiRecord, IKubeList<Ingress>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<Ingress> Items { get => field ?? []; init; }
}

[ApiType("io.k8s.api.networking.v1.IngressRule")]
public sealed partial record IngressRule : ApiRecord
{
    [JsonPropertyName("http"), Field(1, Inside = 2)]
    public HTTPIngressRuleValue? Http { get; init; }

    [JsonPropertyName("host"), Field(1)]
    public string? Host { get; init; }
}

[ApiType("io.k8s.api.networking.v1.HTTPIngressRuleValue")]
public sealed partial record HTTPIngressRuleValue : ApiRecord
{
    [JsonPropertyName("paths"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<HTTPIngressPath> Paths { get => field ?? []; init; }
}

[ApiType("io.k8s.api.networking.v1.HTTPIngressPath")]
public sealed partial record HTTPIngressPath : ApiRecord
{
    [JsonPropertyName("path"), Field(1)]
    public string? Path { get; init; }

    [JsonPropertyName("backend"), Field(2, Required = true, Zero = Zero.Implied)]
    public IngressBackend? Backend { get; init; }

    [Doc("How the path is compared.")]
    [Enum("Exact", "ImplementationSpecific", "Prefix")]
    [JsonPropertyName("pathType"), Field(3, Required = true, Zero = Zero.Kept)]
    public string PathType { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.networking.v1.IngressBackend")]
public sealed partial record IngressBackend : ApiRecord
{
    [JsonPropertyName("resource"), Field(3)]
    public TypedLocalObjectReference? Resource { get; init; }

    [JsonPropertyName("service"), Field(4)]
    public IngressServiceBackend? Service { get; init; }
}

[ApiType("io.k8s.api.networking.v1.IngressServiceBackend")]
public sealed partial record IngressServiceBackend : ApiRecord
{
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("port"), Field(2, Zero = Zero.Implied)]
    public ServiceBackendPort? Port { get; init; }
}

[ApiType("io.k8s.api.networking.v1.ServiceBackendPort", MapType = "atomic")]
public sealed partial record ServiceBackendPort : ApiRecord
{
    [JsonPropertyName("name"), Field(1)]
    public string? Name { get; init; }

    [JsonPropertyName("number"), Field(2, Zero = Zero.Omitted)]
    public int? Number { get; init; }
}

[ApiType("io.k8s.api.networking.v1.IngressTLS")]
public sealed partial record IngressTLS : ApiRecord
{
    [JsonPropertyName("hosts"), Field(1, List = "atomic")]
    public IReadOnlyList<string>? Hosts { get; init; }

    [JsonPropertyName("secretName"), Field(2)]
    public string? SecretName { get; init; }
}

[ApiType("io.k8s.api.networking.v1.IngressLoadBalancerStatus")]
public sealed partial record IngressLoadBalancerStatus : ApiRecord
{
    [JsonPropertyName("ingress"), Field(1, List = "atomic")]
    public IReadOnlyList<IngressLoadBalancerIngress>? Ingress { get; init; }
}

[ApiType("io.k8s.api.networking.v1.IngressLoadBalancerIngress")]
public sealed partial record IngressLoadBalancerIngress : ApiRecord
{
    [JsonPropertyName("ip"), Field(1)]
    public string? Ip { get; init; }

    [JsonPropertyName("hostname"), Field(2)]
    public string? Hostname { get; init; }

    [JsonPropertyName("ports"), Field(4, List = "atomic")]
    public IReadOnlyList<IngressPortStatus>? Ports { get; init; }
}

[ApiType("io.k8s.api.networking.v1.IngressPortStatus")]
public sealed partial record IngressPortStatus : ApiRecord
{
    [JsonPropertyName("port"), Field(1, Required = true)]
    public int Port { get; init; }

    [JsonPropertyName("protocol"), Field(2, Required = true)]
    public string Protocol { get => field ?? ""; init; }

    [JsonPropertyName("error"), Field(3, Zero = Zero.Kept)]
    public string? Error { get; init; }
}
