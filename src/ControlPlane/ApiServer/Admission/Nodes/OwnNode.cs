using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Admission.Nodes;

/// <summary>What a kubelet may change in its own Node: nothing that attracts pods, and nothing in any other Node.</summary>
internal static class OwnNode
{
    public static void Check(AdmissionAttributes a, string node)
    {
        if (a.ObjectName != node) throw a.Forbidden($"node \"{node}\" is not allowed to modify node \"{a.ObjectName}\"");
        if (a.Operation == AdmissionOperation.Delete) return;
        var (now, old) = (a.Object!.As<Node>(), a.OldObject?.As<Node>() ?? new Node());
        // An owner reference would let the node have its Node object garbage-collected, and register again without taints.
        if (!JsonEquality.Same(new ObjectMeta { OwnerReferences = now.Metadata?.OwnerReferences },
            new ObjectMeta { OwnerReferences = old.Metadata?.OwnerReferences }))
            throw a.Forbidden($"node \"{node}\" is not allowed to modify ownerReferences");
        if (a.Operation == AdmissionOperation.Create)
        {
            if (now.Spec?.ConfigSource is not null)
                throw a.Forbidden($"node \"{node}\" is not allowed to create pods with a non-nil configSource");
            Labels(a, now, old, $"node \"{node}\" is not allowed to set the following labels");
            return;
        }

        if (now.Spec?.ConfigSource is not null && Differ(now, old, s => new NodeSpec { ConfigSource = s?.ConfigSource }))
            throw a.Forbidden($"node \"{node}\" is not allowed to update configSource to a new non-nil configSource");
        if (Differ(now, old, s => new NodeSpec { Taints = s?.Taints }))
            throw a.Forbidden($"node \"{node}\" is not allowed to modify taints");
        Labels(a, now, old, "is not allowed to modify labels");
    }

    private static void Labels(AdmissionAttributes a, Node now, Node old, string refusal)
    {
        var forbidden = NodeLabels.ForbiddenChanges(old.Labels, now.Labels);
        if (forbidden.Count > 0) throw a.Forbidden($"{refusal}: {string.Join(", ", forbidden)}");
    }

    public static bool Differ(Node now, Node old, Func<NodeSpec?, NodeSpec> part) => !JsonEquality.Same(part(now.Spec), part(old.Spec));
}
