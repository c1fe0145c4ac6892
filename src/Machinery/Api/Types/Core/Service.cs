using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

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

[ApiType("io.k8s.api.core.v1.ServiceSpec")]
public sealed partial record ServiceSpec : ApiRecord
{
    [Doc("The ports of the Service.")]
    [JsonPropertyName("ports"), Field(1, MergeKey = "port", Strategy = "merge", List = "map", Keys = ["port", "protocol"])]
    public IReadOnlyList<ServicePort>? Ports { get; init; }

    [Doc("Labels of the pods that traffic goes to; without it the endpoints are kept by someone else.")]
    [JsonPropertyName("selector"), Field(2, Map = "atomic")]
    public IReadOnlyDictionary<string, string>? Selector { get; init; }

    [Doc("Address inside the cluster, given by the server unless asked for; None makes the Service headless.")]
    [JsonPropertyName("clusterIP"), Field(3)]
    public string? ClusterIP { get; init; }

    [Doc("How the Service is reached.")]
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

    [Doc("Preference for near endpoints.")]
    [JsonPropertyName("trafficDistribution"), Field(23, Zero = Zero.Kept)]
    public string? TrafficDistribution { get; init; }
}

[ApiType("io.k8s.api.core.v1.ServiceStatus")]
public sealed partial record ServiceStatus : ApiRecord
{
    [Doc("Where the load balancer can be reached.")]
    [JsonPropertyName("loadBalancer"), Field(1, Zero = Zero.Implied)]
    public LoadBalancerStatus? LoadBalancer { get; init; }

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

[ApiType("io.k8s.api.core.v1.ServicePort")]
public sealed partial record ServicePort : ApiRecord
{
    [Doc("Name of the port; required if there are several.")]
    [JsonPropertyName("name"), Field(1)]
    public string? Name { get; init; }

    [Doc("Transport protocol.")]
    [Default("\"TCP\""), Enum("SCTP", "TCP", "UDP")]
    [JsonPropertyName("protocol"), Field(2)]
    public string? Protocol { get; init; }

    [Doc("Port of the Service.")]
    [JsonPropertyName("port"), Field(3, Required = true)]
    public int Port { get; init; }

    [Doc("Port number or name in the pods; the Service's port if unset.")]
    [JsonPropertyName("targetPort"), Field(4)]
    public IntOrString? TargetPort { get; init; }

    [Doc("Port on every node, for NodePort and LoadBalancer.")]
    [JsonPropertyName("nodePort"), Field(5, Zero = Zero.Omitted)]
    public int? NodePort { get; init; }

    [Doc("Application protocol, as a hint.")]
    [JsonPropertyName("appProtocol"), Field(6, Zero = Zero.Kept)]
    public string? AppProtocol { get; init; }
}

[ApiType("io.k8s.api.core.v1.SessionAffinityConfig")]
public sealed partial record SessionAffinityConfig : ApiRecord
{
    [JsonPropertyName("clientIP"), Field(1)]
    public ClientIPConfig? ClientIP { get; init; }
}

[ApiType("io.k8s.api.core.v1.ClientIPConfig")]
public sealed partial record ClientIPConfig : ApiRecord
{
    [JsonPropertyName("timeoutSeconds"), Field(1)]
    public int? TimeoutSeconds { get; init; }
}

[ApiType("io.k8s.api.core.v1.LoadBalancerStatus")]
public sealed partial record LoadBalancerStatus : ApiRecord
{
    [JsonPropertyName("ingress"), Field(1, List = "atomic")]
    public IReadOnlyList<LoadBalancerIngress>? Ingress { get; init; }
}

[ApiType("io.k8s.api.core.v1.LoadBalancerIngress")]
public sealed partial record LoadBalancerIngress : ApiRecord
{
    [JsonPropertyName("ip"), Field(1)]
    public string? Ip { get; init; }

    [JsonPropertyName("hostname"), Field(2)]
    public string? Hostname { get; init; }

    [Doc("How the address behaves.")]
    [Enum("Proxy", "VIP")]
    [JsonPropertyName("ipMode"), Field(3, Zero = Zero.Kept)]
    public string? IpMode { get; init; }

    [JsonPropertyName("ports"), Field(4, List = "atomic")]
    public IReadOnlyList<PortStatus>? Ports { get; init; }
}

[ApiType("io.k8s.api.core.v1.PortStatus")]
public sealed partial record PortStatus : ApiRecord
{
    [JsonPropertyName("port"), Field(1, Required = true)]
    public int Port { get; init; }

    [JsonPropertyName("protocol"), Field(2, Required = true)]
    public string Protocol { get => field ?? ""; init; }

    [JsonPropertyName("error"), Field(3, Zero = Zero.Kept)]
    public string? Error { get; init; }
}
