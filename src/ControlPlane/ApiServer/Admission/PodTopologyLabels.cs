using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Copies the zone and the region of a node to the pods that are bound to it, so that they can read them with the downward API.
/// A label that the pod has already is kept, or a node could take pods away from their controllers. Mirror pods get none.</summary>
public sealed class PodTopologyLabels : IMutatingAdmission
{
    public const string PluginName = "PodTopologyLabels";

    /// <summary>The labels that are copied from the node into a binding.</summary>
    internal static IReadOnlyList<string> Keys { get; } = [WellKnownLabels.Zone, WellKnownLabels.Region];

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Create;

    public async ValueTask AdmitAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        if (NodeOf(attributes) is not { Length: > 0 } name) return;
        var objects = attributes.Context.Objects;
        if (await objects.FindAsync(objects.Resource("", "nodes"), "", name, cancellationToken) is not { } node) return;
        var metadata = attributes.Object!.Metadata;
        foreach (var key in Keys.Where(key => !attributes.Context.IsStrict || !metadata.Labels.ContainsKey(key)))
        {
            if (node.Labels.TryGetValue(key, out var value)) metadata.SetLabel(key, value);
        }
    }

    private static string? NodeOf(AdmissionAttributes a) =>
        a.Is("", "pods", "binding") || a.Is("", "bindings") ? a.Object?.As<Binding>().Target?.Name
        : a.Is("", "pods") && a.Object?.As<Pod>() is { } pod && !pod.Annotations.ContainsKey(MirrorPod.Annotation) ? pod.Spec?.NodeName
        : null;
}
