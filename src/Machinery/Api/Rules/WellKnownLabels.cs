namespace MiniKube.Machinery.Api.Rules;

/// <summary>Labels and annotations that several components read or write.</summary>
public static class WellKnownLabels
{
    public const string Hostname = "kubernetes.io/hostname";
    public const string OperatingSystem = "kubernetes.io/os";
    public const string Architecture = "kubernetes.io/arch";
    public const string Zone = "topology.kubernetes.io/zone";
    public const string Region = "topology.kubernetes.io/region";
    public const string InstanceType = "node.kubernetes.io/instance-type";
    /// <summary>What follows is a role of the node, for example <c>control-plane</c>.</summary>
    public const string NodeRolePrefix = "node-role.kubernetes.io/";

    public const string AnyPodAddress = "node-restriction.kubernetes.io/any-pod-address";

    public const string ServiceName = "kubernetes.io/service-name";

    /// <summary>The annotation in which <c>kubectl apply</c> keeps what it applied last.</summary>
    public const string LastApplied = "kubectl.kubernetes.io/last-applied-configuration";
}
