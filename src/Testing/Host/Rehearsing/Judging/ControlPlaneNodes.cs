using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Simulated;
using static System.FormattableString;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Testing.Host.Rehearsing.Judging;

/// <summary>Where the control plane runs. It needs one API server, and a majority of etcd. Pure.</summary>
internal sealed class ControlPlaneNodes
{
    /// <summary>It counts as a workload if it runs on the cluster's own nodes.</summary>
    public const string Workload = "Control plane";

    private readonly List<KubeNode> _servers;
    private readonly List<KubeNode> _members;

    public ControlPlaneNodes(CopySnapshot original)
    {
        var nodes = original.Nodes.Values.ToList();
        var withEtcdPod = original.Pods.Where(IsEtcd).Select(CopySnapshot.NodeOf).ToHashSet(StringComparer.Ordinal);
        _servers = nodes.FindAll(ControlPlaneRoles.HasApiServer);

        // A node that has been down for long may have lost its pod, so the roles count too.
        _members = nodes.FindAll(node => withEtcdPod.Contains(node.Name) || ControlPlaneRoles.HasEtcd(node));

        // Two nodes without a sign of etcd usually have a database outside the cluster.
        if (_members.Count == 0 && _servers.Count >= 3) _members = _servers;
    }

    public bool IsInCluster => _servers.Count + _members.Count > 0;

    /// <summary>Whether a member of etcd is on a node that is NotReady before any fault.</summary>
    public bool LacksMember => _members.Exists(node => !node.IsReady);

    /// <summary>Returns null if the control plane survives the loss of these nodes.</summary>
    public string? WhyDown(IReadOnlyList<string> lost)
    {
        var membersLeft = _members.Count(IsLeft);
        if (_members.Exists(IsLost) && membersLeft <= _members.Count / 2)
        {
            var down = _members.Where(node => !node.IsReady).Select(node => node.Name);
            var earlier = LacksMember ? $". NotReady already: {string.Join(", ", down)}" : "";
            return _members.Count == 1
                ? "The only member of etcd is lost"
                : Invariant($"etcd keeps {membersLeft} of its {_members.Count} members, which is no majority{earlier}");
        }

        return _servers.Exists(IsLost) && !_servers.Exists(IsLeft) ? "No API server is left" : null;

        bool IsLost(KubeNode node) => node.IsReady && lost.Contains(node.Name);

        bool IsLeft(KubeNode node) => node.IsReady && !lost.Contains(node.Name);
    }

    /// <summary>The static pods of kubeadm, RKE2, OpenShift and kOps. An etcd of an application has a controller.</summary>
    private static bool IsEtcd(Pod pod)
    {
        if (!CopySnapshot.IsPerNode(pod) || pod.ControllerRef?.Kind == "DaemonSet") return false;
        return pod.Labels.GetValueOrDefault("component") == "etcd"
            || pod.Labels.GetValueOrDefault("k8s-app") is "etcd" or "etcd-manager-main";
    }
}
