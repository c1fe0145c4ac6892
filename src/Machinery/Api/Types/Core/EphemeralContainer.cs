using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("A container put into a running pod for debugging.")]
[ApiType("io.k8s.api.core.v1.EphemeralContainer")]
public sealed partial record EphemeralContainer : ApiRecord
{
    [Doc("Replaces the image's default arguments; $(NAME) is expanded from the environment.")]
    [JsonPropertyName("args"), Field(4, Inside = 1, List = "atomic")]
    public IReadOnlyList<string>? Args { get; init; }

    [Doc("Replaces the image's entrypoint; no shell is involved.")]
    [JsonPropertyName("command"), Field(3, Inside = 1, List = "atomic")]
    public IReadOnlyList<string>? Command { get; init; }

    [Doc("Variables that the container's processes find in their environment. They override those from envFrom.")]
    [JsonPropertyName("env"), Field(7, Inside = 1, MergeKey = "name", Strategy = "merge", List = "map", Keys = ["name"])]
    public IReadOnlyList<EnvVar>? Env { get; init; }

    [Doc("Whole ConfigMaps or Secrets turned into environment variables.")]
    [JsonPropertyName("envFrom"), Field(19, Inside = 1, List = "atomic")]
    public IReadOnlyList<EnvFromSource>? EnvFrom { get; init; }

    [Doc("The image to run, usually one with debugging tools, such as busybox.")]
    [JsonPropertyName("image"), Field(2, Inside = 1)]
    public string? Image { get; init; }

    [Doc("When the image is pulled: Always, IfNotPresent or Never. The default is Always for the tag latest, else IfNotPresent.")]
    [Enum("Always", "IfNotPresent", "Never")]
    [JsonPropertyName("imagePullPolicy"), Field(14, Inside = 1)]
    public string? ImagePullPolicy { get; init; }

    [Doc("Must not be set: an ephemeral container has no postStart or preStop hooks.")]
    [JsonPropertyName("lifecycle"), Field(12, Inside = 1)]
    public Lifecycle? Lifecycle { get; init; }

    [Doc("Must not be set: an ephemeral container is not probed.")]
    [JsonPropertyName("livenessProbe"), Field(10, Inside = 1)]
    public Probe? LivenessProbe { get; init; }

    [Doc("A DNS label that no other container of the pod has, including init containers.")]
    [JsonPropertyName("name"), Field(1, Inside = 1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Must not be set: an ephemeral container cannot declare ports.")]
    [JsonPropertyName("ports"),
        Field(6, Inside = 1, MergeKey = "containerPort", Strategy = "merge", List = "map", Keys = ["containerPort", "protocol"])]
    public IReadOnlyList<ContainerPort>? Ports { get; init; }

    [Doc("Must not be set: an ephemeral container is not probed.")]
    [JsonPropertyName("readinessProbe"), Field(11, Inside = 1)]
    public Probe? ReadinessProbe { get; init; }

    [Doc("Must not be set: an ephemeral container has no resources to resize.")]
    [JsonPropertyName("resizePolicy"), Field(23, Inside = 1, List = "atomic")]
    public IReadOnlyList<ContainerResizePolicy>? ResizePolicy { get; init; }

    [Doc("Must not be set: an ephemeral container uses what its pod already has.")]
    [JsonPropertyName("resources"), Field(8, Inside = 1, Zero = Zero.Implied)]
    public ResourceRequirements? Resources { get; init; }

    [Doc("Must not be set: an ephemeral container is never restarted.")]
    [JsonPropertyName("restartPolicy"), Field(24, Inside = 1, Zero = Zero.Kept)]
    public string? RestartPolicy { get; init; }

    [Doc("Must not be set: an ephemeral container is never restarted.")]
    [JsonPropertyName("restartPolicyRules"), Field(25, Inside = 1, List = "atomic")]
    public IReadOnlyList<ContainerRestartRule>? RestartPolicyRules { get; init; }

    [Doc("Security settings of this container; they win over the pod's.")]
    [JsonPropertyName("securityContext"), Field(15, Inside = 1)]
    public SecurityContext? SecurityContext { get; init; }

    [Doc("Must not be set: an ephemeral container is not probed.")]
    [JsonPropertyName("startupProbe"), Field(22, Inside = 1)]
    public Probe? StartupProbe { get; init; }

    [Doc("Keeps standard input open, so that you can attach to the container and type.")]
    [JsonPropertyName("stdin"), Field(16, Inside = 1, Zero = Zero.Omitted)]
    public bool? Stdin { get; init; }

    [Doc("Closes standard input after the first attached client leaves.")]
    [JsonPropertyName("stdinOnce"), Field(17, Inside = 1, Zero = Zero.Omitted)]
    public bool? StdinOnce { get; init; }

    [Doc("The file whose text is shown as the message of the ended container; /dev/termination-log by default.")]
    [Default("\"/dev/termination-log\"")]
    [JsonPropertyName("terminationMessagePath"), Field(13, Inside = 1)]
    public string? TerminationMessagePath { get; init; }

    [Doc("File (the default) reads only terminationMessagePath; FallbackToLogsOnError uses the end of the log if that file is empty after a failure.")]
    [Default("\"File\""), Enum("File", "FallbackToLogsOnError")]
    [JsonPropertyName("terminationMessagePolicy"), Field(20, Inside = 1)]
    public string? TerminationMessagePolicy { get; init; }

    [Doc("Gives the container a terminal, for an interactive shell; needs stdin.")]
    [JsonPropertyName("tty"), Field(18, Inside = 1, Zero = Zero.Omitted)]
    public bool? Tty { get; init; }

    [Doc("Volumes of the pod that the container gets as raw block devices.")]
    [JsonPropertyName("volumeDevices"),
        Field(21, Inside = 1, MergeKey = "devicePath", Strategy = "merge", List = "map", Keys = ["devicePath"])]
    public IReadOnlyList<VolumeDevice>? VolumeDevices { get; init; }

    [Doc("Where the pod's volumes appear in the container; subPath is not allowed.")]
    [JsonPropertyName("volumeMounts"), Field(9, Inside = 1, MergeKey = "mountPath", Strategy = "merge", List = "map", Keys = ["mountPath"])]
    public IReadOnlyList<VolumeMount>? VolumeMounts { get; init; }

    [Doc("The directory in which the command starts; the image's own if unset.")]
    [JsonPropertyName("workingDir"), Field(5, Inside = 1)]
    public string? WorkingDir { get; init; }

    [Doc("The container whose process namespace it joins.")]
    [JsonPropertyName("targetContainerName"), Field(2)]
    public string? TargetContainerName { get; init; }
}
