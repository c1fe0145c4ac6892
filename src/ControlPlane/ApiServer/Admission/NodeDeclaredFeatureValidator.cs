using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Refuses a change of a pod that needs a feature which the pod's node does not declare.</summary>
internal sealed class NodeDeclaredFeatureValidator : IValidatingAdmission
{
    public const string PluginName = "NodeDeclaredFeatureValidator";

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Update;

    public async ValueTask ValidateAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        // Only this subresource can change resources, and no other change needs a feature.
        if (!attributes.Is("", "pods", "resize"))
            return;

        var spec = attributes.Object?.As<Pod>().Spec;
        var oldSpec = attributes.OldObject?.As<Pod>().Spec;
        if (spec?.NodeName is not { Length: > 0 } name || oldSpec is null)
            return;

        string[] needed = [.. NeededFeatures(spec, oldSpec)];
        if (needed.Length == 0)
            return;

        var objects = attributes.Context.Objects;
        var node = await objects.FindAsync(objects.Resource("", "nodes"), "", name, cancellationToken)
            ?? throw attributes.Forbidden($"node \"{name}\" not found");
        var missing = string.Join(", ", needed.Except(node.As<Node>().Status?.DeclaredFeatures ?? []));
        if (missing.Length > 0)
            throw attributes.Forbidden($"pod update requires features {missing} which are not available on node \"{name}\"");
    }

    private static IEnumerable<string> NeededFeatures(PodSpec spec, PodSpec old)
    {
        if (!JsonEquality.Same(spec.Resources, old.Resources))
            yield return "InPlacePodLevelResourcesVerticalScaling";

        var initContainers = (old.InitContainers ?? []).Zip(spec.InitContainers ?? []).Where(pair => !pair.First.IsSidecar());
        if (initContainers.Any(pair => !JsonEquality.Same(pair.First.Resources, pair.Second.Resources)))
            yield return "InPlacePodVerticalScalingInitContainers";
    }
}
