using System.Text.Json;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.ControlPlane.ApiServer.Resources.Workloads;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

public static class ReplicationControllerResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<ReplicationController>(),
        Strategy = new ReplicationControllerStrategy(),
        Printer = new ReplicationControllerTable(),
        StoragePrefix = "controllers",
    };
}

/// <summary>
/// Selector and labels of a replication controller default to the labels of its template. Deleting it orphans its pods by default.
/// </summary>
public sealed class ReplicationControllerStrategy : DefaultingStrategy<ReplicationController>
{
    public override bool TracksGeneration => true;

    public override IReadOnlyList<GatedField> GatedFields => GatedPodFields.OfWorkload;

    public override IEnumerable<string> WarnOfAdditions(ApiObject obj, ApiObject? old) => PodWarnings.OfName(obj, old);

    public override IEnumerable<string> Warn(RequestContext c, ApiObject obj) =>
        PodWarnings.Of(obj.As<ReplicationController>().Spec?.Template, Spec);

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old) =>
        WorkloadRules.ReplicaCounts(obj, "fullyLabeledReplicas", "readyReplicas", "availableReplicas");

    public override bool OrphansByDefault => true;

    public override IReadOnlyDictionary<string, Func<JsonElement, string>> SelectableFields { get; } = Selectable.Of("status.replicas=0");

    protected override ReplicationController Default(ReplicationController obj)
    {
        if (obj.Spec is not { } spec)
            return obj;
        PodTemplateSpec? template = PodDefaults.OfTemplate(spec.Template);
        if (!ReferenceEquals(template, spec.Template))
            obj = obj with { Spec = spec = spec with { Template = template } };
        if (template?.Metadata?.Labels is not { Count: > 0 } labels)
            return obj;
        if (spec.Selector is null or { Count: 0 })
            obj = obj with { Spec = spec with { Selector = labels } };
        return obj.Metadata?.Labels is null or { Count: 0 }
            ? obj with { Metadata = (obj.Metadata ?? new ObjectMeta()) with { Labels = labels } }
            : obj;
    }

    protected override void Validate(RequestContext c, ReplicationController obj, FieldErrors errors)
    {
        if (obj.Spec is not { } spec)
        {
            errors.Required(Spec.Child("selector"));
            return;
        }
        WorkloadRules.Counts(spec.Replicas, spec.MinReadySeconds, null, errors);
        if (spec.Selector is null or { Count: 0 })
            errors.Required(Spec.Child("selector"));
        if (spec.Template is null)
            errors.Required(Spec.Child("template"));
        else if (spec.Selector?.Any(label => spec.Template.Metadata?.Labels?.GetValueOrDefault(label.Key) != label.Value) == true)
            WorkloadRules.Mismatch(spec.Template, errors);
        PodSpecRules.Template(spec.Template, Spec.Child("template"), errors);
        WorkloadRules.RunsForever(spec.Template, "ReplicationController", errors);
    }
}
