using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Cluster.Addons;

/// <summary>On a machine of the control plane, the volume provisioner starts with the cluster's first local volume, when an agent gives the
/// Node a label. Workers always run it, because it is the only pod there from which <c>mk doctor</c> can try the pod network.</summary>
public static class StorageDemand
{
    public const string Label = "storage.mk.dev/in-use";

    /// <summary>Selects the Nodes that have no provisioner yet.</summary>
    public const string WaitingNodes = $"{MachineAddons.ControlPlaneLabel},!{Label}";

    internal static DaemonSet Restrict(DaemonSet provisioner)
    {
        var nodes = new NodeSelector { NodeSelectorTerms = [Term(MachineAddons.ControlPlaneLabel, "DoesNotExist"), Term(Label, "Exists")] };
        var template = provisioner.Spec!.Template!;
        var affinity = new Affinity { NodeAffinity = new() { RequiredDuringSchedulingIgnoredDuringExecution = nodes } };
        var pod = template.Spec! with { Affinity = affinity };
        return provisioner with { Spec = provisioner.Spec with { Template = template with { Spec = pod } } };

        static NodeSelectorTerm Term(string key, string test) => new() { MatchExpressions = [new() { Key = key, Operator = test }] };
    }
}
