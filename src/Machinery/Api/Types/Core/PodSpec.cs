using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("The wanted state of a pod.")]
[ApiType("io.k8s.api.core.v1.PodSpec")]
public sealed partial record PodSpec : ApiRecord
{
    [Doc("Volumes that the pod's containers may mount, by name.")]
    [JsonPropertyName("volumes"), Field(1, MergeKey = "name", Strategy = "merge,retainKeys", List = "map", Keys = ["name"])]
    public IReadOnlyList<Volume>? Volumes { get; init; }

    [Doc("The containers of the pod; at least one, and the list is fixed once the pod exists.")]
    [JsonPropertyName("containers"), Field(2, Required = true, MergeKey = "name", Strategy = "merge", List = "map", Keys = ["name"])]
    public IReadOnlyList<Container> Containers { get => field ?? []; init; }

    [Doc("When the kubelet restarts a container that has ended: Always (the default), OnFailure or Never.")]
    [Default("\"Always\""), Enum("Always", "OnFailure", "Never")]
    [JsonPropertyName("restartPolicy"), Field(3)]
    public string? RestartPolicy { get; init; }

    [Doc("Seconds that the containers have to stop after the pod is deleted, before they are killed; 30 by default.")]
    [Default("30")]
    [JsonPropertyName("terminationGracePeriodSeconds"), Field(4)]
    public long? TerminationGracePeriodSeconds { get; init; }

    [Doc("Seconds after its start at which the pod is marked failed and stopped.")]
    [JsonPropertyName("activeDeadlineSeconds"), Field(5)]
    public long? ActiveDeadlineSeconds { get; init; }

    [Doc("Where the containers' DNS settings come from.")]
    [Default("\"ClusterFirst\""), Enum("ClusterFirstWithHostNet", "ClusterFirst", "Default", "None")]
    [JsonPropertyName("dnsPolicy"), Field(6)]
    public string? DnsPolicy { get; init; }

    [Doc("Labels that a node must have for the pod to run there.")]
    [JsonPropertyName("nodeSelector"), Field(7, Map = "atomic")]
    public IReadOnlyDictionary<string, string>? NodeSelector { get; init; }

    [Doc("The ServiceAccount the pod acts as.")]
    [JsonPropertyName("serviceAccountName"), Field(8)]
    public string? ServiceAccountName { get; init; }

    [Doc("Older name of serviceAccountName.")]
    [JsonPropertyName("serviceAccount"), Field(9)]
    public string? ServiceAccount { get; init; }

    [Doc("The node the pod is bound to; set by the scheduler.")]
    [JsonPropertyName("nodeName"), Field(10)]
    public string? NodeName { get; init; }

    [Doc("Use the network of the node.")]
    [JsonPropertyName("hostNetwork"), Field(11, Zero = Zero.Omitted)]
    public bool? HostNetwork { get; init; }

    [Doc("Use the process namespace of the node.")]
    [JsonPropertyName("hostPID"), Field(12, Zero = Zero.Omitted)]
    public bool? HostPID { get; init; }

    [Doc("Use the IPC namespace of the node.")]
    [JsonPropertyName("hostIPC"), Field(13, Zero = Zero.Omitted)]
    public bool? HostIPC { get; init; }

    [Doc("Security settings for all containers of the pod.")]
    [JsonPropertyName("securityContext"), Field(14)]
    public PodSecurityContext? SecurityContext { get; init; }

    [Doc("Secrets with credentials for pulling the images.")]
    [JsonPropertyName("imagePullSecrets"), Field(15, MergeKey = "name", Strategy = "merge", List = "map", Keys = ["name"])]
    public IReadOnlyList<LocalObjectReference>? ImagePullSecrets { get; init; }

    [Doc("Host name inside the pod; the pod's name if unset.")]
    [JsonPropertyName("hostname"), Field(16)]
    public string? Hostname { get; init; }

    [Doc("Makes the pod's full name hostname.subdomain.namespace.svc.domain.")]
    [JsonPropertyName("subdomain"), Field(17)]
    public string? Subdomain { get; init; }

    [Doc("Rules that attract the pod to, or keep it from, nodes and other pods.")]
    [JsonPropertyName("affinity"), Field(18)]
    public Affinity? Affinity { get; init; }

    [Doc("The scheduler that places the pod.")]
    [Default("\"default-scheduler\"")]
    [JsonPropertyName("schedulerName"), Field(19)]
    public string? SchedulerName { get; init; }

    [Doc("Containers that run before the others, one after the other, each to completion. With restartPolicy Always one keeps running as a sidecar.")]
    [JsonPropertyName("initContainers"), Field(20, MergeKey = "name", Strategy = "merge", List = "map", Keys = ["name"])]
    public IReadOnlyList<Container>? InitContainers { get; init; }

    [Doc("Whether a service account token is mounted into the containers.")]
    [JsonPropertyName("automountServiceAccountToken"), Field(21)]
    public bool? AutomountServiceAccountToken { get; init; }

    [Doc("Lets the pod be scheduled on, or stay on, nodes whose taints would otherwise keep it away.")]
    [JsonPropertyName("tolerations"), Field(22, List = "atomic")]
    public IReadOnlyList<Toleration>? Tolerations { get; init; }

    [Doc("Lines added to the containers' hosts file.")]
    [JsonPropertyName("hostAliases"), Field(23, MergeKey = "ip", Strategy = "merge", List = "map", Keys = ["ip"])]
    public IReadOnlyList<HostAlias>? HostAliases { get; init; }

    [Doc("The PriorityClass that gives the pod its priority.")]
    [JsonPropertyName("priorityClassName"), Field(24)]
    public string? PriorityClassName { get; init; }

    [Doc("The pod's priority, filled in from its class.")]
    [JsonPropertyName("priority"), Field(25)]
    public int? Priority { get; init; }

    [Doc("DNS settings merged with those of dnsPolicy.")]
    [JsonPropertyName("dnsConfig"), Field(26)]
    public PodDNSConfig? DnsConfig { get; init; }

    [Doc("Give all containers of the pod one process namespace.")]
    [JsonPropertyName("shareProcessNamespace"), Field(27)]
    public bool? ShareProcessNamespace { get; init; }

    [Doc("Further conditions that must be true for the pod to count as ready.")]
    [JsonPropertyName("readinessGates"), Field(28, List = "atomic")]
    public IReadOnlyList<PodReadinessGate>? ReadinessGates { get; init; }

    [Doc("The RuntimeClass that runs the pod.")]
    [JsonPropertyName("runtimeClassName"), Field(29, Zero = Zero.Kept)]
    public string? RuntimeClassName { get; init; }

    [Doc("Whether the Services of the namespace appear as environment variables.")]
    [JsonPropertyName("enableServiceLinks"), Field(30)]
    public bool? EnableServiceLinks { get; init; }

    [Doc("Whether the pod may push out pods of lower priority.")]
    [Enum("PreemptLowerPriority", "Never")]
    [JsonPropertyName("preemptionPolicy"), Field(31, Zero = Zero.Kept)]
    public string? PreemptionPolicy { get; init; }

    [Doc("Resources of the sandbox itself, from the RuntimeClass.")]
    [JsonPropertyName("overhead"), Field(32)]
    public IReadOnlyDictionary<string, Quantity>? Overhead { get; init; }

    [Doc("How matching pods are spread over zones, nodes or other domains.")]
    [JsonPropertyName("topologySpreadConstraints"),
        Field(33, MergeKey = "topologyKey", Strategy = "merge", List = "map", Keys = ["topologyKey", "whenUnsatisfiable"])]
    public IReadOnlyList<TopologySpreadConstraint>? TopologySpreadConstraints { get; init; }

    [Doc("Containers added to a running pod for debugging, through the ephemeralcontainers subresource only.")]
    [JsonPropertyName("ephemeralContainers"), Field(34, MergeKey = "name", Strategy = "merge", List = "map", Keys = ["name"])]
    public IReadOnlyList<EphemeralContainer>? EphemeralContainers { get; init; }

    [Doc("Use the pod's fully qualified name as its host name.")]
    [JsonPropertyName("setHostnameAsFQDN"), Field(35)]
    public bool? SetHostnameAsFQDN { get; init; }

    [Doc("The operating system the containers need.")]
    [JsonPropertyName("os"), Field(36)]
    public PodOS? Os { get; init; }

    [Doc("False puts the pod in a user namespace of its own.")]
    [JsonPropertyName("hostUsers"), Field(37)]
    public bool? HostUsers { get; init; }

    [Doc("While any is present, the pod is not scheduled.")]
    [JsonPropertyName("schedulingGates"), Field(38, MergeKey = "name", Strategy = "merge", List = "map", Keys = ["name"])]
    public IReadOnlyList<PodSchedulingGate>? SchedulingGates { get; init; }

    [Doc("Claims of devices that containers refer to by name.")]
    [JsonPropertyName("resourceClaims"), Field(39, MergeKey = "name", Strategy = "merge,retainKeys", List = "map", Keys = ["name"])]
    public IReadOnlyList<PodResourceClaim>? ResourceClaims { get; init; }

    [Doc("Compute resources for the pod as a whole.")]
    [JsonPropertyName("resources"), Field(40)]
    public ResourceRequirements? Resources { get; init; }

    [Doc("The host name that the pod sees, in place of hostname and subdomain; at most 64 characters. It creates no DNS record.")]
    [JsonPropertyName("hostnameOverride"), Field(41, Zero = Zero.Kept)]
    public string? HostnameOverride { get; init; }

    [Doc("The group of pods that this pod is scheduled together with; cannot change. Alpha.")]
    [JsonPropertyName("schedulingGroup"), Field(43)]
    public PodSchedulingGroup? SchedulingGroup { get; init; }

    [Doc("Belongs to the feature gate EvictionRequestAPI, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("evictionResponders"), Field(44, MergeKey = "name", Strategy = "merge", List = "map", Keys = ["name"])]
    public IReadOnlyList<EvictionResponder>? EvictionResponders { get; init; }
}

[Doc("Additions to the /etc/resolv.conf of a pod's containers. With dnsPolicy None, they are its only content.")]
[ApiType("io.k8s.api.core.v1.PodDNSConfig")]
public sealed partial record PodDNSConfig : ApiRecord
{
    [Doc("The IP addresses of further DNS servers; at most 3.")]
    [JsonPropertyName("nameservers"), Field(1, List = "atomic")]
    public IReadOnlyList<string>? Nameservers { get; init; }

    [Doc("Further domains that are appended to short names during a lookup.")]
    [JsonPropertyName("searches"), Field(2, List = "atomic")]
    public IReadOnlyList<string>? Searches { get; init; }

    [Doc("Settings of the resolver, such as ndots. They replace the policy's settings of the same name.")]
    [JsonPropertyName("options"), Field(3, List = "atomic")]
    public IReadOnlyList<PodDNSConfigOption>? Options { get; init; }
}

[Doc("One setting in the options line of /etc/resolv.conf.")]
[ApiType("io.k8s.api.core.v1.PodDNSConfigOption")]
public sealed partial record PodDNSConfigOption : ApiRecord
{
    [Doc("The resolver's setting, such as ndots, timeout or edns0.")]
    [JsonPropertyName("name"), Field(1)]
    public string? Name { get; init; }

    [Doc("The text after the colon, such as 2 for ndots:2; unset for a setting without a value.")]
    [JsonPropertyName("value"), Field(2, Zero = Zero.Kept)]
    public string? Value { get; init; }
}

[Doc("A line that is added to the /etc/hosts of a pod's containers.")]
[ApiType("io.k8s.api.core.v1.HostAlias")]
public sealed partial record HostAlias : ApiRecord
{
    [Doc("The address that the names resolve to.")]
    [JsonPropertyName("ip"), Field(1, Required = true)]
    public string Ip { get => field ?? ""; init; }

    [Doc("The names that resolve to the address inside the pod.")]
    [JsonPropertyName("hostnames"), Field(2, List = "atomic")]
    public IReadOnlyList<string>? Hostnames { get; init; }
}

[Doc("The operating system that a pod is made for. A kubelet on another system refuses the pod.")]
[ApiType("io.k8s.api.core.v1.PodOS")]
public sealed partial record PodOS : ApiRecord
{
    [Doc("The system that the containers need: linux or windows.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }
}

[Doc("An extra condition that must be True before a pod is ready, and that another controller sets.")]
[ApiType("io.k8s.api.core.v1.PodReadinessGate")]
public sealed partial record PodReadinessGate : ApiRecord
{
    [Doc("The type of the entry in status.conditions to wait for. A missing entry counts as False.")]
    [JsonPropertyName("conditionType"), Field(1, Required = true)]
    public string ConditionType { get => field ?? ""; init; }
}

[Doc("A claim for devices that a pod needs: an existing one, or one that is made from a template.")]
[ApiType("io.k8s.api.core.v1.PodResourceClaim")]
public sealed partial record PodResourceClaim : ApiRecord
{
    [Doc("The name by which containers refer to the claim in resources.claims.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("An existing ResourceClaim in the pod's namespace. Set either this or resourceClaimTemplateName.")]
    [JsonPropertyName("resourceClaimName"), Field(3, Zero = Zero.Kept)]
    public string? ResourceClaimName { get; init; }

    [Doc("A ResourceClaimTemplate from which a claim is made for this pod and deleted with it. Set either this or resourceClaimName.")]
    [JsonPropertyName("resourceClaimTemplateName"), Field(4, Zero = Zero.Kept)]
    public string? ResourceClaimTemplateName { get; init; }
}

[Doc("Keeps a pod from being scheduled until somebody removes the gate. Gates can be added only when the pod is created.")]
[ApiType("io.k8s.api.core.v1.PodSchedulingGate")]
public sealed partial record PodSchedulingGate : ApiRecord
{
    [Doc("Tells the pod's gates apart, so that each controller can remove its own; such as example.com/quota.")]
    [JsonPropertyName("name"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Name { get => field ?? ""; init; }
}

[Doc("Makes a pod a member of a group that the scheduler treats as a unit.")]
[ApiType("io.k8s.api.core.v1.PodSchedulingGroup")]
public sealed partial record PodSchedulingGroup : ApiRecord
{
    [Doc("The PodGroup in the pod's namespace that the pod belongs to.")]
    [JsonPropertyName("podGroupName"), Field(1, Zero = Zero.Kept)]
    public string? PodGroupName { get; init; }
}

[Doc("Belongs to the feature gate EvictionRequestAPI, which MiniKube lacks.")]
[ApiType("io.k8s.api.core.v1.EvictionResponder", MapType = "atomic")]
public sealed partial record EvictionResponder : ApiRecord
{
    [Doc("Belongs to the feature gate EvictionRequestAPI, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Belongs to the feature gate EvictionRequestAPI, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("priority"), Field(2, Required = true)]
    public int? Priority { get; init; }
}
