using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("The user, privileges and restrictions of one container. They override the same settings of the pod.")]
[ApiType("io.k8s.api.core.v1.SecurityContext")]
public sealed partial record SecurityContext : ApiRecord
{
    [Doc("Linux capabilities to add or drop.")]
    [JsonPropertyName("capabilities"), Field(1)]
    public Capabilities? Capabilities { get; init; }

    [Doc("Run with all rights on the node.")]
    [JsonPropertyName("privileged"), Field(2)]
    public bool? Privileged { get; init; }

    [Doc("The SELinux label of the container; if neither it nor the pod has one, the runtime picks one.")]
    [JsonPropertyName("seLinuxOptions"), Field(3)]
    public SELinuxOptions? SeLinuxOptions { get; init; }

    [Doc("User id of the first process.")]
    [JsonPropertyName("runAsUser"), Field(4)]
    public long? RunAsUser { get; init; }

    [Doc("Refuse to start as user 0.")]
    [JsonPropertyName("runAsNonRoot"), Field(5)]
    public bool? RunAsNonRoot { get; init; }

    [Doc("Make the root file system read-only.")]
    [JsonPropertyName("readOnlyRootFilesystem"), Field(6)]
    public bool? ReadOnlyRootFilesystem { get; init; }

    [Doc("Whether a process may gain more rights than its parent.")]
    [JsonPropertyName("allowPrivilegeEscalation"), Field(7)]
    public bool? AllowPrivilegeEscalation { get; init; }

    [Doc("Group id of the first process.")]
    [JsonPropertyName("runAsGroup"), Field(8)]
    public long? RunAsGroup { get; init; }

    [Doc("Which parts of /proc are hidden.")]
    [Enum("Default", "Unmasked")]
    [JsonPropertyName("procMount"), Field(9, Zero = Zero.Kept)]
    public string? ProcMount { get; init; }

    [Doc("The user and credentials of a Windows container; not for Linux pods.")]
    [JsonPropertyName("windowsOptions"), Field(10)]
    public WindowsSecurityContextOptions? WindowsOptions { get; init; }

    [Doc("The system call filter.")]
    [JsonPropertyName("seccompProfile"), Field(11)]
    public SeccompProfile? SeccompProfile { get; init; }

    [Doc("The AppArmor profile that confines the container, in place of the pod's profile.")]
    [JsonPropertyName("appArmorProfile"), Field(12)]
    public AppArmorProfile? AppArmorProfile { get; init; }
}

[Doc("The user, groups and restrictions for all containers of a pod, and the ownership of its volumes.")]
[ApiType("io.k8s.api.core.v1.PodSecurityContext")]
public sealed partial record PodSecurityContext : ApiRecord
{
    [Doc("The SELinux label of the containers that have none of their own.")]
    [JsonPropertyName("seLinuxOptions"), Field(1)]
    public SELinuxOptions? SeLinuxOptions { get; init; }

    [Doc("User id of the containers' first processes.")]
    [JsonPropertyName("runAsUser"), Field(2)]
    public long? RunAsUser { get; init; }

    [Doc("Refuse to start containers as user 0.")]
    [JsonPropertyName("runAsNonRoot"), Field(3)]
    public bool? RunAsNonRoot { get; init; }

    [Doc("Further groups of the first processes.")]
    [JsonPropertyName("supplementalGroups"), Field(4, List = "atomic")]
    public IReadOnlyList<long>? SupplementalGroups { get; init; }

    [Doc("Group that owns the volumes.")]
    [JsonPropertyName("fsGroup"), Field(5)]
    public long? FsGroup { get; init; }

    [Doc("Group id of the containers' first processes.")]
    [JsonPropertyName("runAsGroup"), Field(6)]
    public long? RunAsGroup { get; init; }

    [Doc("Kernel parameters of the pod's namespaces.")]
    [JsonPropertyName("sysctls"), Field(7, List = "atomic")]
    public IReadOnlyList<Sysctl>? Sysctls { get; init; }

    [Doc("The user and credentials of the Windows containers that have none of their own; not for Linux pods.")]
    [JsonPropertyName("windowsOptions"), Field(8)]
    public WindowsSecurityContextOptions? WindowsOptions { get; init; }

    [Doc("When the ownership of a volume is changed.")]
    [Enum("Always", "OnRootMismatch")]
    [JsonPropertyName("fsGroupChangePolicy"), Field(9, Zero = Zero.Kept)]
    public string? FsGroupChangePolicy { get; init; }

    [Doc("The system call filter of the containers that have none of their own.")]
    [JsonPropertyName("seccompProfile"), Field(10)]
    public SeccompProfile? SeccompProfile { get; init; }

    [Doc("The AppArmor profile of the containers that have none of their own.")]
    [JsonPropertyName("appArmorProfile"), Field(11)]
    public AppArmorProfile? AppArmorProfile { get; init; }

    [Doc("Whether groups of the image are added.")]
    [Enum("Merge", "Strict")]
    [JsonPropertyName("supplementalGroupsPolicy"), Field(12, Zero = Zero.Kept)]
    public string? SupplementalGroupsPolicy { get; init; }

    [Doc("How volumes get their SELinux label: MountOption or Recursive.")]
    [JsonPropertyName("seLinuxChangePolicy"), Field(13, Zero = Zero.Kept)]
    public string? SeLinuxChangePolicy { get; init; }
}

[Doc("Changes to the Linux capabilities that the runtime gives a container by default.")]
[ApiType("io.k8s.api.core.v1.Capabilities")]
public sealed partial record Capabilities : ApiRecord
{
    [Doc("Capabilities to grant, without the prefix CAP_, such as NET_ADMIN.")]
    [JsonPropertyName("add"), Field(1, List = "atomic")]
    public IReadOnlyList<string>? Add { get; init; }

    [Doc("Capabilities to take away, such as NET_RAW, or ALL to keep only those in add.")]
    [JsonPropertyName("drop"), Field(2, List = "atomic")]
    public IReadOnlyList<string>? Drop { get; init; }
}

[Doc("The filter that limits which system calls a container may make.")]
[ApiType("io.k8s.api.core.v1.SeccompProfile")]
public sealed partial record SeccompProfile : ApiRecord
{
    [Doc("RuntimeDefault for the runtime's filter, Localhost for a file on the node, or Unconfined for none.")]
    [Enum("Localhost", "RuntimeDefault", "Unconfined")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [Doc("The file with the filter, relative to the kubelet's seccomp directory; only if type is Localhost.")]
    [JsonPropertyName("localhostProfile"), Field(2, Zero = Zero.Kept)]
    public string? LocalhostProfile { get; init; }
}

[Doc("The AppArmor profile that limits what a container may access.")]
[ApiType("io.k8s.api.core.v1.AppArmorProfile")]
public sealed partial record AppArmorProfile : ApiRecord
{
    [Doc("RuntimeDefault for the runtime's profile, Localhost for one that is loaded on the node, or Unconfined for none.")]
    [Enum("Localhost", "RuntimeDefault", "Unconfined")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [Doc("The name of a profile that is already loaded on the node; only if type is Localhost.")]
    [JsonPropertyName("localhostProfile"), Field(2, Zero = Zero.Kept)]
    public string? LocalhostProfile { get; init; }
}

[Doc("The four parts of an SELinux label, which is written USER:ROLE:TYPE:LEVEL.")]
[ApiType("io.k8s.api.core.v1.SELinuxOptions")]
public sealed partial record SELinuxOptions : ApiRecord
{
    [Doc("The first part of the label, such as system_u.")]
    [JsonPropertyName("user"), Field(1)]
    public string? User { get; init; }

    [Doc("The second part of the label, such as system_r.")]
    [JsonPropertyName("role"), Field(2)]
    public string? Role { get; init; }

    [Doc("The third part of the label, which most rules are based on, such as container_t.")]
    [JsonPropertyName("type"), Field(3)]
    public string? Type { get; init; }

    [Doc("The last part of the label, which separates containers from each other, such as s0:c123,c456.")]
    [JsonPropertyName("level"), Field(4)]
    public string? Level { get; init; }
}

[Doc("The identity and isolation of a container on a Windows node.")]
[ApiType("io.k8s.api.core.v1.WindowsSecurityContextOptions")]
public sealed partial record WindowsSecurityContextOptions : ApiRecord
{
    [Doc("The GMSACredentialSpec object of the Active Directory service account to run as.")]
    [JsonPropertyName("gmsaCredentialSpecName"), Field(1, Zero = Zero.Kept)]
    public string? GmsaCredentialSpecName { get; init; }

    [Doc("The content of that object, which an admission webhook fills in.")]
    [JsonPropertyName("gmsaCredentialSpec"), Field(2, Zero = Zero.Kept)]
    public string? GmsaCredentialSpec { get; init; }

    [Doc("The Windows user that runs the entrypoint, such as ContainerUser; the image's user if unset.")]
    [JsonPropertyName("runAsUserName"), Field(3, Zero = Zero.Kept)]
    public string? RunAsUserName { get; init; }

    [Doc("If true, the container runs directly on the host. All containers of the pod must agree, and hostNetwork must be true.")]
    [JsonPropertyName("hostProcess"), Field(4)]
    public bool? HostProcess { get; init; }
}

[Doc("A kernel parameter that is set in a pod's namespaces. The kubelet refuses unsafe ones unless it is configured to allow them.")]
[ApiType("io.k8s.api.core.v1.Sysctl")]
public sealed partial record Sysctl : ApiRecord
{
    [Doc("The parameter, such as net.ipv4.ip_local_port_range.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("What the parameter is set to, as a string such as '1024 65535'.")]
    [JsonPropertyName("value"), Field(2, Required = true)]
    public string Value { get => field ?? ""; init; }
}
