using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Taints a new node, so that no pods are scheduled to it before it is ready.</summary>
public sealed class TaintNodesByCondition : IMutatingAdmission
{
    public const string PluginName = "TaintNodesByCondition";

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation == AdmissionOperation.Create;

    public ValueTask AdmitAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        if (!attributes.Is("", "nodes") || attributes.Object?.As<Node>() is not { } node) return ValueTask.CompletedTask;
        var spec = node.Spec ?? new NodeSpec();
        var taints = spec.Taints ?? [];
        if (!taints.Any(t => t.Key == Taints.NotReady && t.Effect == Taints.NoSchedule))
            attributes.Object.Set(
                node with { Spec = spec with { Taints = [.. taints, new Taint { Key = Taints.NotReady, Effect = Taints.NoSchedule }] } });
        return ValueTask.CompletedTask;
    }
}
