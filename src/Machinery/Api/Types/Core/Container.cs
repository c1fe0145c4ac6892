using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("One container of a pod.")]
[ApiType("io.k8s.api.core.v1.Container")]
public sealed partial record Container : ApiRecord
{
    [Doc("Name of the container, a DNS label unique in the pod.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("The image to run, such as nginx:1.27 or registry.example.com/app@sha256:DIGEST.")]
    [JsonPropertyName("image"), Field(2)]
    public string? Image { get; init; }

    [Doc("Replaces the image's entrypoint; no shell is involved.")]
    [JsonPropertyName("command"), Field(3, List = "atomic")]
    public IReadOnlyList<string>? Command { get; init; }

    [Doc("Replaces the image's default arguments.")]
    [JsonPropertyName("args"), Field(4, List = "atomic")]
    public IReadOnlyList<string>? Args { get; init; }

    [Doc("Working directory; the image's own if unset.")]
    [JsonPropertyName("workingDir"), Field(5)]
    public string? WorkingDir { get; init; }

    [Doc("Ports the container listens on; for information and for Services that name them.")]
    [JsonPropertyName("ports"),
        Field(6, MergeKey = "containerPort", Strategy = "merge", List = "map", Keys = ["containerPort", "protocol"])]
    public IReadOnlyList<ContainerPort>? Ports { get; init; }

    [Doc("Variables that the container's processes find in their environment. They override those from envFrom.")]
    [JsonPropertyName("env"), Field(7, MergeKey = "name", Strategy = "merge", List = "map", Keys = ["name"])]
    public IReadOnlyList<EnvVar>? Env { get; init; }

    [Doc("What the container needs (requests) and may use at most (limits).")]
    [JsonPropertyName("resources"), Field(8, Zero = Zero.Implied)]
    public ResourceRequirements? Resources { get; init; }

    [Doc("Where the pod's volumes appear in the container's file system.")]
    [JsonPropertyName("volumeMounts"), Field(9, MergeKey = "mountPath", Strategy = "merge", List = "map", Keys = ["mountPath"])]
    public IReadOnlyList<VolumeMount>? VolumeMounts { get; init; }

    [Doc("When this check fails the container is restarted.")]
    [JsonPropertyName("livenessProbe"), Field(10)]
    public Probe? LivenessProbe { get; init; }

    [Doc("While this check fails the pod gets no traffic from Services.")]
    [JsonPropertyName("readinessProbe"), Field(11)]
    public Probe? ReadinessProbe { get; init; }

    [Doc("Actions run after start and before stop.")]
    [JsonPropertyName("lifecycle"), Field(12)]
    public Lifecycle? Lifecycle { get; init; }

    [Doc("File whose text is shown as the message of the ended container.")]
    [Default("\"/dev/termination-log\"")]
    [JsonPropertyName("terminationMessagePath"), Field(13)]
    public string? TerminationMessagePath { get; init; }

    [Doc("When the image is pulled. The default is Always for the tag latest or no tag, and otherwise IfNotPresent.")]
    [Enum("Always", "IfNotPresent", "Never")]
    [JsonPropertyName("imagePullPolicy"), Field(14)]
    public string? ImagePullPolicy { get; init; }

    [Doc("Security settings of this container; they win over the pod's.")]
    [JsonPropertyName("securityContext"), Field(15)]
    public SecurityContext? SecurityContext { get; init; }

    [Doc("Keeps standard input open, so that you can attach to the container and type.")]
    [JsonPropertyName("stdin"), Field(16, Zero = Zero.Omitted)]
    public bool? Stdin { get; init; }

    [Doc("Close standard input after the first attached client leaves.")]
    [JsonPropertyName("stdinOnce"), Field(17, Zero = Zero.Omitted)]
    public bool? StdinOnce { get; init; }

    [Doc("Give the container a terminal; needs stdin.")]
    [JsonPropertyName("tty"), Field(18, Zero = Zero.Omitted)]
    public bool? Tty { get; init; }

    [Doc("Whole ConfigMaps or Secrets turned into environment variables.")]
    [JsonPropertyName("envFrom"), Field(19, List = "atomic")]
    public IReadOnlyList<EnvFromSource>? EnvFrom { get; init; }

    [Doc("Where the final message is read from.")]
    [Default("\"File\""), Enum("File", "FallbackToLogsOnError")]
    [JsonPropertyName("terminationMessagePolicy"), Field(20)]
    public string? TerminationMessagePolicy { get; init; }

    [Doc("Block devices given to the container.")]
    [JsonPropertyName("volumeDevices"), Field(21, MergeKey = "devicePath", Strategy = "merge", List = "map", Keys = ["devicePath"])]
    public IReadOnlyList<VolumeDevice>? VolumeDevices { get; init; }

    [Doc("Until this check succeeds the other probes wait.")]
    [JsonPropertyName("startupProbe"), Field(22)]
    public Probe? StartupProbe { get; init; }

    [Doc("What happens to the container when its resources are changed in place.")]
    [JsonPropertyName("resizePolicy"), Field(23, List = "atomic")]
    public IReadOnlyList<ContainerResizePolicy>? ResizePolicy { get; init; }

    [Doc("Restart behaviour of this container; Always on an init container makes it a sidecar.")]
    [Enum("Always", "Never", "OnFailure")]
    [JsonPropertyName("restartPolicy"), Field(24, Zero = Zero.Kept)]
    public string? RestartPolicy { get; init; }

    [Doc("Exceptions to the container's restartPolicy, which must be set, by exit code. The first rule that matches decides.")]
    [JsonPropertyName("restartPolicyRules"), Field(25, List = "atomic")]
    public IReadOnlyList<ContainerRestartRule>? RestartPolicyRules { get; init; }
}

[Doc("A port on which a container listens. Ports that are not listed can be reached too.")]
[ApiType("io.k8s.api.core.v1.ContainerPort")]
public sealed partial record ContainerPort : ApiRecord
{
    [Doc("Name by which Services refer to the port.")]
    [JsonPropertyName("name"), Field(1)]
    public string? Name { get; init; }

    [Doc("Also makes the port reachable under this number on the node, which then has room for only one such pod.")]
    [JsonPropertyName("hostPort"), Field(2, Zero = Zero.Omitted)]
    public int? HostPort { get; init; }

    [Doc("Port number in the pod, 1 to 65535.")]
    [JsonPropertyName("containerPort"), Field(3, Required = true)]
    public int ContainerPortValue { get; init; }

    [Doc("The transport protocol: TCP (the default), UDP or SCTP.")]
    [Default("\"TCP\""), Enum("SCTP", "TCP", "UDP")]
    [JsonPropertyName("protocol"), Field(4)]
    public string? Protocol { get; init; }

    [Doc("Address of the node to which hostPort is bound.")]
    [JsonPropertyName("hostIP"), Field(5)]
    public string? HostIP { get; init; }
}

[Doc("Says whether a container is restarted when one of its resources is resized in place.")]
[ApiType("io.k8s.api.core.v1.ContainerResizePolicy")]
public sealed partial record ContainerResizePolicy : ApiRecord
{
    [Doc("The resource that the policy is for: cpu or memory.")]
    [JsonPropertyName("resourceName"), Field(1, Required = true)]
    public string ResourceName { get => field ?? ""; init; }

    [Doc("What a change of the resource means for the container.")]
    [Enum("NotRequired", "RestartContainer")]
    [JsonPropertyName("restartPolicy"), Field(2, Required = true)]
    public string RestartPolicy { get => field ?? ""; init; }
}

[Doc("Restarts a container, or all containers of its pod, when it exits with certain codes.")]
[ApiType("io.k8s.api.core.v1.ContainerRestartRule")]
public sealed partial record ContainerRestartRule : ApiRecord
{
    [Doc("What to do when the rule matches.")]
    [Enum("Restart", "RestartAllContainers")]
    [JsonPropertyName("action"), Field(1, Required = true)]
    public string Action { get => field ?? ""; init; }

    [Doc("The exit codes for which the action is taken.")]
    [JsonPropertyName("exitCodes"), Field(2)]
    public ContainerRestartRuleOnExitCodes? ExitCodes { get; init; }
}

[Doc("Matches a container's exit code against a list.")]
[ApiType("io.k8s.api.core.v1.ContainerRestartRuleOnExitCodes")]
public sealed partial record ContainerRestartRuleOnExitCodes : ApiRecord
{
    [Doc("How the exit code relates to the values.")]
    [Enum("In", "NotIn")]
    [JsonPropertyName("operator"), Field(1, Required = true)]
    public string Operator { get => field ?? ""; init; }

    [Doc("The exit codes to compare with; at most 255.")]
    [JsonPropertyName("values"), Field(2, List = "set")]
    public IReadOnlyList<int>? Values { get; init; }
}

[Doc("How much CPU, memory and other resources are reserved, and how much may be used at most.")]
[ApiType("io.k8s.api.core.v1.ResourceRequirements")]
public sealed partial record ResourceRequirements : ApiRecord
{
    [Doc("The most that may be used, such as memory: 256Mi. CPU beyond the limit is throttled; memory beyond it gets a process killed.")]
    [JsonPropertyName("limits"), Field(1)]
    public IReadOnlyDictionary<string, Quantity>? Limits { get; init; }

    [Doc("What the scheduler reserves on the node, such as cpu: 100m. A request that is left out defaults to its limit.")]
    [JsonPropertyName("requests"), Field(2)]
    public IReadOnlyDictionary<string, Quantity>? Requests { get; init; }

    [Doc("Names of device claims that the container uses.")]
    [JsonPropertyName("claims"), Field(3, List = "map", Keys = ["name"])]
    public IReadOnlyList<ContainerResourceClaim>? Claims { get; init; }
}

[Doc("Gives a container the devices of one of its pod's resource claims.")]
[ApiType("io.k8s.api.core.v1.ResourceClaim")]
public sealed partial record ContainerResourceClaim : ApiRecord
{
    [Doc("The entry of the pod's spec.resourceClaims to use.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Uses only the devices of this request in the claim; all of its devices if empty.")]
    [JsonPropertyName("request"), Field(2)]
    public string? Request { get; init; }
}
