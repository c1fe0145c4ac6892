using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>What pods are told about the node they run on.</summary>
public sealed record NodeEnvironment
{
    public required string NodeName { get; init; }

    /// <summary>The node's addresses, the main one first.</summary>
    public required IReadOnlyList<string> Addresses { get; init; }

    public required IReadOnlyDictionary<string, Quantity> Allocatable { get; init; }

    public required long MemoryBytes { get; init; }

    public required SandboxDefaults Sandbox { get; init; }

    /// <summary>How many processes and threads a pod can have; null for no limit.</summary>
    public long? MaxPids { get; init; }

    /// <summary>Whether the kernel enforces AppArmor profiles.</summary>
    public bool AppArmor { get; init; }

    public bool HasCgroupV2 { get; init; }

    public bool CanLimitSwap { get; init; }

    public MemoryPolicy Memory { get; init; } = MemoryPolicy.Default;

    /// <summary>The period of CPU limits, in microseconds.</summary>
    public long CpuPeriod { get; init; } = CgroupLimits.DefaultCpuPeriod;

    /// <summary>The node's own /etc/hosts.</summary>
    public string HostsFile { get; init; } = "/etc/hosts";

    /// <summary>The file with the node's name servers.</summary>
    public string? ResolvConf { get; init; }

    /// <summary><see cref="Sandbox"/> with the name servers that the node has now. After a boot, DHCP can provide them late.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public SandboxDefaults ReadSandbox() =>
        NodeResolverFile.Standard.Read(ResolvConf) is { } resolver ? Sandbox with { NodeResolver = resolver } : Sandbox;

    public PodFacts Facts(Pod pod, IReadOnlyList<string> podAddresses) =>
        new(pod.Spec?.HostNetwork == true ? Addresses : podAddresses, Addresses, Allocatable);
}
