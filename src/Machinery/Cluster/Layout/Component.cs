using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>A program to which the user can pass flags.</summary>
/// <param name="Name">That of the original, as in the options of k3s.</param>
/// <param name="Reserved">Flags that say who it is, where its data is or where it is found, and flags that make it do another job.</param>
public sealed record Component(string Name, ProcessKind Kind, IReadOnlyList<string> Reserved)
{
    public static IReadOnlyList<Component> All { get; } =
    [
        new("kube-apiserver", ProcessKind.ApiServer, ["secure-port", "service-cluster-ip-range", "etcd-servers", "etcd-prefix"]),
        new("kube-scheduler", ProcessKind.Scheduler, ["secure-port", "leader-elect-identity"]),
        new("kube-controller-manager", ProcessKind.ControllerManager, ["secure-port", "leader-elect-identity", "cluster-cidr"]),
        new("kube-cloud-controller-manager", ProcessKind.CloudControllerManager, ["secure-port", "leader-elect-identity"]),
        new("etcd", ProcessKind.Store,
            ["name", "data-dir", "initial-cluster", "initial-cluster-state", "initial-advertise-peer-urls", "force-new-cluster"]),
        new("kubelet", ProcessKind.Kubelet, ["hostname-override", "node-ip", "root-dir", "container-runtime-endpoint", "healthz-port"]),
        new("kube-proxy", ProcessKind.Proxy, ["hostname-override", "cluster-cidr", "cleanup"]),
    ];

    public string Option => $"--{Name}-arg";

    /// <summary>Whether the processes of a kind must be restarted for other flags, or for another size of the nodes.</summary>
    public static bool Differs(ProcessKind kind, ClusterSpec one, ClusterSpec other) =>
        All.Any(c => c.Kind == kind && c.Differs(one, other));

    public bool Differs(ClusterSpec one, ClusterSpec other) => !FlagsIn(one).SequenceEqual(FlagsIn(other))
        || (Kind == ProcessKind.Kubelet && (one.NodeCpu, one.NodeMemory) != (other.NodeCpu, other.NodeMemory));

    /// <summary>Each is <c>--NAME=VALUE</c> or <c>--NAME</c>.</summary>
    public IReadOnlyList<string> FlagsIn(ClusterSpec spec) => spec.ComponentFlags?.GetValueOrDefault(Name) ?? [];

    /// <summary>Replaces all flags that the user has given to this component.</summary>
    /// <exception cref="ClusterException">One of them is reserved, or is not a flag.</exception>
    public ClusterSpec WithFlags(ClusterSpec spec, IReadOnlyList<string> flags)
    {
        foreach (var name in flags.Select(NameOf))
        {
            if (name is "" or "help" or "version" or "check-flags" || !name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'))
                throw new ClusterException($"{Option} needs FLAG=VALUE, and \"{name}\" is not the name of a setting");
            if (Reserved.Contains(name)) throw new ClusterException($"{Option}: --{name} cannot be set, because mk manages it");
        }

        var all = spec.ComponentFlags?.ToDictionary() ?? [];
        if (flags.Count > 0) all[Name] = flags;
        else all.Remove(Name);
        return spec with { ComponentFlags = all.Count > 0 ? all : null };
    }

    /// <summary>Adds the user's flags. Ours of the same names are removed, because a repeated flag would extend a list. The taint of the
    /// control plane stays beside the user's taints.</summary>
    internal static ProcessSpec Apply(ProcessSpec process, ClusterPlan plan) =>
        All.FirstOrDefault(c => c.Kind == process.Kind)?.FlagsIn(plan.Spec) is [_, ..] flags
            ? process with
            {
                Arguments =
                [
                    .. process.Arguments.Where(ours => ours == KubeletProcess.ControlPlaneTaint
                        || !flags.Select(NameOf).Contains(NameOf(ours))),
                    .. process.Kind == ProcessKind.Kubelet ? KubeletProcess.YieldToFile([.. flags.Select(NameOf)], plan) : [],
                    .. flags,
                    .. process.Arguments.Where(ours => IsExtended(ours, flags)),
                ],
            }
            : process;

    /// <summary>The user's issuers and keys come first and ours stay, so that the tokens of running pods remain valid.</summary>
    private static bool IsExtended(string ours, IReadOnlyList<string> flags) =>
        NameOf(ours) is "service-account-issuer" or "service-account-key-file"
        && flags.Select(NameOf).Contains(NameOf(ours))
        && !flags.Contains(ours);

    private static string NameOf(string flag) => flag.Split('=')[0].TrimStart('-');
}
