using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Core;

[ApiType("io.k8s.api.core.v1.SecurityContext")]
public sealed partial record SecurityContext : ApiRecord
{
    [Doc("Linux capabilities to add or drop.")]
    [JsonPropertyName("capabilities"), Field(1)]
    public Capabilities? Capabilities { get; init; }

    [Doc("Run with all rights on the node.")]
    [JsonPropertyName("privileged"), Field(2)]
    public bool? Privileged { get; init; }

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

    [JsonPropertyName("windowsOptions"), Field(10)]
    public WindowsSecurityContextOptions? WindowsOptions { get; init; }

    [Doc("The system call filter.")]
    [JsonPropertyName("seccompProfile"), Field(11)]
    public SeccompProfile? SeccompProfile { get; init; }

    [JsonPropertyName("appArmorProfile"), Field(12)]
    public AppArmorProfile? AppArmorProfile { get; init; }
}

[ApiType("io.k8s.api.core.v1.PodSecurityContext")]
public sealed partial record PodSecurityContext : ApiRecord
{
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

    [JsonPropertyName("windowsOptions"), Field(8)]
    public WindowsSecurityContextOptions? WindowsOptions { get; init; }

    [Doc("When the ownership of a volume is changed.")]
    [Enum("Always", "OnRootMismatch")]
    [JsonPropertyName("fsGroupChangePolicy"), Field(9, Zero = Zero.Kept)]
    public string? FsGroupChangePolicy { get; init; }

    [JsonPropertyName("seccompProfile"), Field(10)]
    public SeccompProfile? SeccompProfile { get; init; }

    [JsonPropertyName("appArmorProfile"), Field(11)]
    public AppArmorProfile? AppArmorProfile { get; init; }

    [Doc("Whether groups of the image are added.")]
    [Enum("Merge", "Strict")]
    [JsonPropertyName("supplementalGroupsPolicy"), Field(12, Zero = Zero.Kept)]
    public string? SupplementalGroupsPolicy { get; init; }

    [Doc("How volumes get their SELinux label.")]
    [Enum("MountOption", "Recursive")]
    [JsonPropertyName("seLinuxChangePolicy"), Field(13, Zero = Zero.Kept)]
    public string? SeLinuxChangePolicy { get; init; }
}

[ApiType("io.k8s.api.core.v1.Capabilities")]
public sealed partial record Capabilities : ApiRecord
{
    [JsonPropertyName("add"), Field(1, List = "atomic")]
    public IReadOnlyList<string>? Add { get; init; }

    [JsonPropertyName("drop"), Field(2, List = "atomic")]
    public IReadOnlyList<string>? Drop { get; init; }
}

[ApiType("io.k8s.api.core.v1.SeccompProfile")]
public sealed partial record SeccompProfile : ApiRecord
{
    [Doc("Which kind of profile.")]
    [Enum("Localhost", "RuntimeDefault", "Unconfined")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("localhostProfile"), Field(2, Zero = Zero.Kept)]
    public string? LocalhostProfile { get; init; }
}

[ApiType("io.k8s.api.core.v1.AppArmorProfile")]
public sealed partial record AppArmorProfile : ApiRecord
{
    [Doc("Which kind of profile.")]
    [Enum("Localhost", "RuntimeDefault", "Unconfined")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("localhostProfile"), Field(2, Zero = Zero.Kept)]
    public string? LocalhostProfile { get; init; }
}

[ApiType("io.k8s.api.core.v1.SELinuxOptions")]
public sealed partial record SELinuxOptions : ApiRecord
{
    [JsonPropertyName("user"), Field(1)]
    public string? User { get; init; }

    [JsonPropertyName("role"), Field(2)]
    public string? Role { get; init; }

    [JsonPropertyName("type"), Field(3)]
    public string? Type { get; init; }

    [JsonPropertyName("level"), Field(4)]
    public string? Level { get; init; }
}

[ApiType("io.k8s.api.core.v1.WindowsSecurityContextOptions")]
public sealed partial record WindowsSecurityContextOptions : ApiRecord
{
    [JsonPropertyName("gmsaCredentialSpecName"), Field(1, Zero = Zero.Kept)]
    public string? GmsaCredentialSpecName { get; init; }

    [JsonPropertyName("gmsaCredentialSpec"), Field(2, Zero = Zero.Kept)]
    public string? GmsaCredentialSpec { get; init; }

    [JsonPropertyName("runAsUserName"), Field(3, Zero = Zero.Kept)]
    public string? RunAsUserName { get; init; }

    [JsonPropertyName("hostProcess"), Field(4)]
    public bool? HostProcess { get; init; }
}

[ApiType("io.k8s.api.core.v1.Sysctl")]
public sealed partial record Sysctl : ApiRecord
{
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("value"), Field(2, Required = true)]
    public string Value { get => field ?? ""; init; }
}
