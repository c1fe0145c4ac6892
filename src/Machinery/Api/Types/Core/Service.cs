using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("A stable name and address in front of the pods that its selector matches.")]
[ApiType("io.k8s.api.core.v1.Service")]
[ApiKind("", "v1", "Service")]
public sealed partial record Service : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("How the Service is reached and which pods it leads to.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public ServiceSpec? Spec { get; init; }

    [Doc("Addresses given by a load balancer.")]
    [JsonPropertyName("status"), Field(3)]
    public ServiceStatus? Status { get; init; }
}

[Doc("The pods that a Service leads to, its ports, and how it is reached from inside and outside the cluster.")]
[ApiType("io.k8s.api.core.v1.ServiceSpec")]
public sealed partial record ServiceSpec : ApiRecord
{
    [Doc("The ports that clients connect to, each with the port of the pods that it leads to.")]
    [JsonPropertyName("ports"), Field(1, MergeKey = "port", Strategy = "merge", List = "map", Keys = ["port", "protocol"])]
    public IReadOnlyList<ServicePort>? Ports { get; init; }

    [Doc("Labels of the pods that traffic goes to; without it the endpoints are kept by someone else.")]
    [JsonPropertyName("selector"), Field(2, Map = "atomic")]
    public IReadOnlyDictionary<string, string>? Selector { get; init; }

    [Doc("Address inside the cluster, given by the server unless asked for; None makes the Service headless.")]
    [JsonPropertyName("clusterIP"), Field(3)]
    public string? ClusterIP { get; init; }

    [Doc("ClusterIP (the default) is reached inside the cluster, NodePort also on every node, and LoadBalancer also through a load balancer. ExternalName is only a DNS alias.")]
    [Default("\"ClusterIP\""), Enum("ClusterIP", "ExternalName", "LoadBalancer", "NodePort")]
    [JsonPropertyName("type"), Field(4)]
    public string? Type { get; init; }

    [Doc("Further addresses, not managed by the cluster, on which nodes accept traffic.")]
    [JsonPropertyName("externalIPs"), Field(5, List = "atomic")]
    public IReadOnlyList<string>? ExternalIPs { get; init; }

    [Doc("Whether a client stays with one pod.")]
    [Default("\"None\""), Enum("ClientIP", "None")]
    [JsonPropertyName("sessionAffinity"), Field(7)]
    public string? SessionAffinity { get; init; }

    [Doc("Address asked of the load balancer.")]
    [JsonPropertyName("loadBalancerIP"), Field(8)]
    public string? LoadBalancerIP { get; init; }

    [Doc("Client networks that the load balancer lets through.")]
    [JsonPropertyName("loadBalancerSourceRanges"), Field(9, List = "atomic")]
    public IReadOnlyList<string>? LoadBalancerSourceRanges { get; init; }

    [Doc("The DNS name that an ExternalName Service stands for.")]
    [JsonPropertyName("externalName"), Field(10)]
    public string? ExternalName { get; init; }

    [Doc("Whether traffic from outside may be sent to pods of other nodes.")]
    [Enum("Cluster", "Local")]
    [JsonPropertyName("externalTrafficPolicy"), Field(11)]
    public string? ExternalTrafficPolicy { get; init; }

    [Doc("Port on which nodes say whether they have local endpoints.")]
    [JsonPropertyName("healthCheckNodePort"), Field(12, Zero = Zero.Omitted)]
    public int? HealthCheckNodePort { get; init; }

    [Doc("Publish pods before they are ready.")]
    [JsonPropertyName("publishNotReadyAddresses"), Field(13, Zero = Zero.Omitted)]
    public bool? PublishNotReadyAddresses { get; init; }

    [Doc("Settings of session affinity.")]
    [JsonPropertyName("sessionAffinityConfig"), Field(14)]
    public SessionAffinityConfig? SessionAffinityConfig { get; init; }

    [Doc("How many address families are wanted.")]
    [Enum("PreferDualStack", "RequireDualStack", "SingleStack")]
    [JsonPropertyName("ipFamilyPolicy"), Field(17, Zero = Zero.Kept)]
    public string? IpFamilyPolicy { get; init; }

    [Doc("All cluster addresses, the first equal to clusterIP.")]
    [JsonPropertyName("clusterIPs"), Field(18, List = "atomic")]
    public IReadOnlyList<string>? ClusterIPs { get; init; }

    [Doc("The address families, IPv4 or IPv6.")]
    [JsonPropertyName("ipFamilies"), Field(19, List = "atomic")]
    public IReadOnlyList<string>? IpFamilies { get; init; }

    [Doc("Whether a LoadBalancer Service also gets node ports.")]
    [JsonPropertyName("allocateLoadBalancerNodePorts"), Field(20)]
    public bool? AllocateLoadBalancerNodePorts { get; init; }

    [Doc("The load balancer implementation that takes care of the Service.")]
    [JsonPropertyName("loadBalancerClass"), Field(21, Zero = Zero.Kept)]
    public string? LoadBalancerClass { get; init; }

    [Doc("Whether traffic from inside may be sent to pods of other nodes.")]
    [Enum("Cluster", "Local")]
    [JsonPropertyName("internalTrafficPolicy"), Field(22, Zero = Zero.Kept)]
    public string? InternalTrafficPolicy { get; init; }

    [Doc("Prefers endpoints near the client: PreferSameZone or PreferSameNode.")]
    [JsonPropertyName("trafficDistribution"), Field(23, Zero = Zero.Kept)]
    public string? TrafficDistribution { get; init; }
}

[Doc("What controllers report about a Service, above all the address of its load balancer.")]
[ApiType("io.k8s.api.core.v1.ServiceStatus")]
public sealed partial record ServiceStatus : ApiRecord
{
    [Doc("Where the load balancer can be reached.")]
    [JsonPropertyName("loadBalancer"), Field(1, Zero = Zero.Implied)]
    public LoadBalancerStatus? LoadBalancer { get; init; }

    [Doc("Observations about the Service, such as errors of its load balancer.")]
    [JsonPropertyName("conditions"), Field(2, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<Condition>? Conditions { get; init; }
}

[ApiType("io.k8s.api.core.v1.ServiceList")]
[ApiKind("", "v1", "ServiceList")]
public sealed partial record ServiceList : ApiRecord, IKubeList<Service>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<Service> Items { get => field ?? []; init; }
}

[Doc("A port of a Service, and the port of the pods that it leads to.")]
[ApiType("io.k8s.api.core.v1.ServicePort")]
public sealed partial record ServicePort : ApiRecord
{
    [Doc("Name of the port; required if there are several.")]
    [JsonPropertyName("name"), Field(1)]
    public string? Name { get; init; }

    [Doc("The transport protocol: TCP (the default), UDP or SCTP.")]
    [Default("\"TCP\""), Enum("SCTP", "TCP", "UDP")]
    [JsonPropertyName("protocol"), Field(2)]
    public string? Protocol { get; init; }

    [Doc("The port that clients connect to at the Service's address.")]
    [JsonPropertyName("port"), Field(3, Required = true)]
    public int Port { get; init; }

    [Doc("Port number or name in the pods; the Service's port if unset.")]
    [JsonPropertyName("targetPort"), Field(4)]
    public IntOrString? TargetPort { get; init; }

    [Doc("Port on every node, for NodePort and LoadBalancer. Without it, one is chosen, usually from 30000 to 32767.")]
    [JsonPropertyName("nodePort"), Field(5, Zero = Zero.Omitted)]
    public int? NodePort { get; init; }

    [Doc("Application protocol, as a hint.")]
    [JsonPropertyName("appProtocol"), Field(6, Zero = Zero.Kept)]
    public string? AppProtocol { get; init; }
}

[Doc("The settings for keeping a client with the same pod.")]
[ApiType("io.k8s.api.core.v1.SessionAffinityConfig")]
public sealed partial record SessionAffinityConfig : ApiRecord
{
    [Doc("How long a client stays with its pod, if sessionAffinity is ClientIP.")]
    [JsonPropertyName("clientIP"), Field(1)]
    public ClientIPConfig? ClientIP { get; init; }
}

[Doc("The settings for keeping each client address with the same pod.")]
[ApiType("io.k8s.api.core.v1.ClientIPConfig")]
public sealed partial record ClientIPConfig : ApiRecord
{
    [Doc("Seconds without a new connection after which a client may get another pod: from 1 to 86400, and 10800 by default.")]
    [JsonPropertyName("timeoutSeconds"), Field(1)]
    public int? TimeoutSeconds { get; init; }
}

[Doc("The addresses of the load balancer in front of a Service.")]
[ApiType("io.k8s.api.core.v1.LoadBalancerStatus")]
public sealed partial record LoadBalancerStatus : ApiRecord
{
    [Doc("The addresses that clients outside the cluster connect to; empty until a controller has provided one.")]
    [JsonPropertyName("ingress"), Field(1, List = "atomic")]
    public IReadOnlyList<LoadBalancerIngress>? Ingress { get; init; }
}

[Doc("One address of a Service's load balancer.")]
[ApiType("io.k8s.api.core.v1.LoadBalancerIngress")]
public sealed partial record LoadBalancerIngress : ApiRecord
{
    [Doc("The address to connect to, if the load balancer has a fixed one.")]
    [JsonPropertyName("ip"), Field(1)]
    public string? Ip { get; init; }

    [Doc("The DNS name to connect to, if the load balancer is known by a name.")]
    [JsonPropertyName("hostname"), Field(2)]
    public string? Hostname { get; init; }

    [Doc("VIP if traffic arrives at the nodes with this address as its destination; Proxy if the load balancer rewrites the destination.")]
    [Enum("Proxy", "VIP")]
    [JsonPropertyName("ipMode"), Field(3, Zero = Zero.Kept)]
    public string? IpMode { get; init; }

    [Doc("The state of each port at this address, if the controller reports it.")]
    [JsonPropertyName("ports"), Field(4, List = "atomic")]
    public IReadOnlyList<PortStatus>? Ports { get; init; }
}

[Doc("The state of one port of a load balancer.")]
[ApiType("io.k8s.api.core.v1.PortStatus")]
public sealed partial record PortStatus : ApiRecord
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
