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

    [Doc("The hosts and paths to serve, their Services, and their certificates.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public IngressSpec? Spec { get; init; }

    [Doc("Where the load balancer can be reached.")]
    [JsonPropertyName("status"), Field(3)]
    public IngressStatus? Status { get; init; }
}

[Doc("How an ingress controller routes HTTP requests to Services, by host and path.")]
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

[Doc("What the ingress controller reports about an Ingress.")]
[ApiType("io.k8s.api.networking.v1.IngressStatus")]
public sealed partial record IngressStatus : ApiRecord
{
    [Doc("The addresses at which the Ingress is served; point your DNS names there.")]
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

[Doc("Routes the requests for one host.")]
[ApiType("io.k8s.api.networking.v1.IngressRule")]
public sealed partial record IngressRule : ApiRecord
{
    [Doc("The paths of this host, each with its backend.")]
    [JsonPropertyName("http"), Field(1, Inside = 2)]
    public HTTPIngressRuleValue? Http { get; init; }

    [Doc("The DNS name that requests must be for, such as shop.example.com. In *.example.com, * matches one label. Empty matches all hosts.")]
    [JsonPropertyName("host"), Field(1)]
    public string? Host { get; init; }
}

[Doc("The paths that an Ingress serves for one host.")]
[ApiType("io.k8s.api.networking.v1.HTTPIngressRuleValue")]
public sealed partial record HTTPIngressRuleValue : ApiRecord
{
    [Doc("Each path with its backend. If several match a request, the longest wins.")]
    [JsonPropertyName("paths"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<HTTPIngressPath> Paths { get => field ?? []; init; }
}

[Doc("Sends the requests for a path to a backend.")]
[ApiType("io.k8s.api.networking.v1.HTTPIngressPath")]
public sealed partial record HTTPIngressPath : ApiRecord
{
    [Doc("The URL path to match, beginning with a slash, such as /api.")]
    [JsonPropertyName("path"), Field(1)]
    public string? Path { get; init; }

    [Doc("Where the matching requests are sent.")]
    [JsonPropertyName("backend"), Field(2, Required = true, Zero = Zero.Implied)]
    public IngressBackend? Backend { get; init; }

    [Doc("Exact matches only this path, Prefix also everything below it, and ImplementationSpecific leaves the matching to the controller.")]
    [Enum("Exact", "ImplementationSpecific", "Prefix")]
    [JsonPropertyName("pathType"), Field(3, Required = true, Zero = Zero.Kept)]
    public string PathType { get => field ?? ""; init; }
}

[Doc("The destination of requests: a Service, or another object that the controller understands.")]
[ApiType("io.k8s.api.networking.v1.IngressBackend")]
public sealed partial record IngressBackend : ApiRecord
{
    [Doc("An object in the Ingress's namespace that serves the requests, such as a storage bucket. Set either this or service.")]
    [JsonPropertyName("resource"), Field(3)]
    public TypedLocalObjectReference? Resource { get; init; }

    [Doc("The Service and port that receive the requests. Set either this or resource.")]
    [JsonPropertyName("service"), Field(4)]
    public IngressServiceBackend? Service { get; init; }
}

[Doc("A port of a Service that receives requests from an Ingress.")]
[ApiType("io.k8s.api.networking.v1.IngressServiceBackend")]
public sealed partial record IngressServiceBackend : ApiRecord
{
    [Doc("The Service, which must be in the Ingress's namespace.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Which port of the Service to use, by name or by number.")]
    [JsonPropertyName("port"), Field(2, Zero = Zero.Implied)]
    public ServiceBackendPort? Port { get; init; }
}

[Doc("Picks a port of a Service, either by name or by number.")]
[ApiType("io.k8s.api.networking.v1.ServiceBackendPort", MapType = "atomic")]
public sealed partial record ServiceBackendPort : ApiRecord
{
    [Doc("The port's name in the Service, such as http.")]
    [JsonPropertyName("name"), Field(1)]
    public string? Name { get; init; }

    [Doc("The port's number in the Service, such as 80; not the port of the pods.")]
    [JsonPropertyName("number"), Field(2, Zero = Zero.Omitted)]
    public int? Number { get; init; }
}

[Doc("The certificate with which an Ingress serves HTTPS for some hosts.")]
[ApiType("io.k8s.api.networking.v1.IngressTLS")]
public sealed partial record IngressTLS : ApiRecord
{
    [Doc("The DNS names to serve with this certificate, which must be valid for them.")]
    [JsonPropertyName("hosts"), Field(1, List = "atomic")]
    public IReadOnlyList<string>? Hosts { get; init; }

    [Doc("The Secret with tls.crt and tls.key, in the Ingress's namespace.")]
    [JsonPropertyName("secretName"), Field(2)]
    public string? SecretName { get; init; }
}

[Doc("The addresses of the load balancer that serves an Ingress.")]
[ApiType("io.k8s.api.networking.v1.IngressLoadBalancerStatus")]
public sealed partial record IngressLoadBalancerStatus : ApiRecord
{
    [Doc("The addresses that clients outside the cluster connect to; empty until a controller has provided one.")]
    [JsonPropertyName("ingress"), Field(1, List = "atomic")]
    public IReadOnlyList<IngressLoadBalancerIngress>? Ingress { get; init; }
}

[Doc("One address at which an Ingress is served.")]
[ApiType("io.k8s.api.networking.v1.IngressLoadBalancerIngress")]
public sealed partial record IngressLoadBalancerIngress : ApiRecord
{
    [Doc("The address to connect to, if the load balancer has a fixed one.")]
    [JsonPropertyName("ip"), Field(1)]
    public string? Ip { get; init; }

    [Doc("The DNS name to connect to, if the load balancer is known by a name.")]
    [JsonPropertyName("hostname"), Field(2)]
    public string? Hostname { get; init; }

    [Doc("The state of each port at this address, if the controller reports it.")]
    [JsonPropertyName("ports"), Field(4, List = "atomic")]
    public IReadOnlyList<IngressPortStatus>? Ports { get; init; }
}

[Doc("The state of one port of a load balancer.")]
[ApiType("io.k8s.api.networking.v1.IngressPortStatus")]
public sealed partial record IngressPortStatus : ApiRecord
{
    [Doc("The number of the port that this entry reports on.")]
    [JsonPropertyName("port"), Field(1, Required = true)]
    public int Port { get; init; }

    [Doc("The transport protocol of that port: TCP, UDP or SCTP.")]
    [JsonPropertyName("protocol"), Field(2, Required = true)]
    public string Protocol { get => field ?? ""; init; }

    [Doc("Why the port does not work, as a CamelCase word that may have a domain prefix; unset if it works.")]
    [JsonPropertyName("error"), Field(3, Zero = Zero.Kept)]
    public string? Error { get; init; }
}
