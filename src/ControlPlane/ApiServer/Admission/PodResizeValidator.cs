using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Refuses a resize that the pod's node could never grant.</summary>
public sealed class PodResizeValidator : IValidatingAdmission
{
    public const string PluginName = "PodResizeValidator";

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Update;

    public async ValueTask ValidateAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        if (!attributes.Is("", "pods", "resize") || attributes.Object?.As<Pod>() is not { Spec.NodeName: { Length: > 0 } name } pod
            || pod.Metadata?.Generation == attributes.OldObject?.Metadata.Generation)
            return;
        var objects = attributes.Context.Objects;
        var node = (await objects.FindAsync(objects.Resource("", "nodes"), "", name, cancellationToken))?.As<Node>()
            ?? throw attributes.Forbidden($"node \"{name}\" not found");
        if (node.Labels.GetValueOrDefault(WellKnownLabels.OperatingSystem, "linux") is var system and not "linux")
            throw Refusal(attributes, "UnsupportedPlatform",
                $"pod resize is only supported on linux nodes, node \"{name}\" is \"{system}\"");
        if (Shortages(pod, node).ToList() is { Count: > 0 } shortages)
            throw Refusal(attributes, "NodeCapacity", "node didn't have enough allocatable resources: " + string.Join("; ", shortages));
    }

    private static IEnumerable<string> Shortages(Pod pod, Node node)
    {
        // The status still counts what the pod has, which can be more than it requests.
        var (requests, allocatable) = (PodResources.Requests(pod with { Status = null }), PodResources.Valid(node.Status?.Allocatable));
        foreach (var name in (string[])["cpu", "memory"])
        {
            var (wanted, most) = (requests.GetValueOrDefault(name, Quantity.Zero), allocatable.GetValueOrDefault(name, Quantity.Zero));
            if (wanted > most) yield return $"{name}, requested: {Number(wanted)}, allocatable: {Number(most)}";

            long Number(Quantity amount) => name == "cpu" ? amount.MilliValue : amount.Value;
        }
    }

    private static StatusException Refusal(AdmissionAttributes attributes, string cause, string why)
    {
        var status = attributes.Forbidden(why).Status;
        return new(status with { Details = (status.Details ?? new()) with { Causes = [new StatusCause { Reason = cause }] } });
    }
}
