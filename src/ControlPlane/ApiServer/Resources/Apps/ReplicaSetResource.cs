using System.Text.Json;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.ControlPlane.ApiServer.Resources.Workloads;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Apps;

public static class ReplicaSetResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<ReplicaSet>(),
        Strategy = new ReplicaSetStrategy(),
        Printer = new ReplicaSetTable(),
    };
}

/// <summary>The selector of a replica set is immutable.</summary>
public sealed class ReplicaSetStrategy : DefaultingStrategy<ReplicaSet>
{
    public override bool TracksGeneration => true;

    /// <summary>Unlike Kubernetes, leaves the template of a replica set that has a controller. A deployment that is stored with a field
    /// that is now dropped or rounded would not recognize its new replica set, and create others without end.</summary>
    public override bool MustMatchOwner(ApiObject obj) => obj.As<ReplicaSet>().ControllerRef is not null;

    public override IReadOnlyList<GatedField> GatedFields => GatedPodFields.OfWorkload;

    public override void DropDisabledFields(RequestContext c, ApiObject obj, ApiObject? old)
    {
        if (!MustMatchOwner(obj))
            base.DropDisabledFields(c, obj, old);
    }

    public override IEnumerable<string> WarnOfAdditions(ApiObject obj, ApiObject? old) => PodWarnings.OfName(obj, old);

    public override IEnumerable<string> Warn(RequestContext c, ApiObject obj) =>
        PodWarnings.Of(obj.As<ReplicaSet>().Spec?.Template, Spec);

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old) =>
        WorkloadRules.ReplicaCounts(obj, "fullyLabeledReplicas", "readyReplicas", "availableReplicas");

    public override IReadOnlyDictionary<string, Func<JsonElement, string>> SelectableFields { get; } = Selectable.Of("status.replicas=0");

    protected override ReplicaSet Default(ReplicaSet obj)
    {
        PodTemplateSpec? template = PodDefaults.OfTemplate(obj.Spec?.Template);
        return ReferenceEquals(template, obj.Spec?.Template) ? obj : obj with { Spec = obj.Spec! with { Template = template } };
    }

    protected override void Validate(RequestContext c, ReplicaSet obj, FieldErrors errors)
    {
        if (obj.Spec is not { } spec)
        {
            errors.Required(Spec.Child("selector"));
            return;
        }
        WorkloadRules.Counts(spec.Replicas, spec.MinReadySeconds, null, errors);
        // Kubernetes says "deployment" here, too.
        WorkloadRules.SelectorAndTemplate(spec.Selector, spec.Template, "deployment", errors);
        WorkloadRules.RunsForever(spec.Template, "ReplicaSet", errors);
        if (spec.Template is null && spec.Replicas > 0)
            errors.Required(Spec.Child("template"));
    }

    protected override void ValidateUpdate(RequestContext c, ReplicaSet obj, ReplicaSet old, FieldErrors errors)
    {
        Validate(c, obj, errors);
        errors.SameJson(Spec.Child("selector"), obj.Spec?.Selector, old.Spec?.Selector);
    }
}
