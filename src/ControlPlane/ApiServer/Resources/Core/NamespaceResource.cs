using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Protections;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

public static class NamespaceResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<Namespace>(),
        Strategy = new NamespaceStrategy(),
        Printer = new NamespaceTable(),
    };
}

/// <summary>Namespaces are deleted in two steps. A delete marks them Terminating; once the namespace controller has emptied
/// <c>spec.finalizers</c> through the finalize subresource, the object itself is removed.</summary>
public sealed class NamespaceStrategy : DefaultingStrategy<Namespace>
{
    private const string Finalizer = "kubernetes";
    private const string NameLabel = "kubernetes.io/metadata.name";

    public override IReadOnlyDictionary<string, Func<JsonElement, string>> SelectableFields { get; } = Selectable.Of("status.phase=Active");

    public override string? CheckName(string name, bool prefix) => Names.DnsLabel(name, prefix);

    public override JsonObject CreateStatus(RequestContext c) => ApiJson.ToDocument(new NamespaceStatus { Phase = "Active" });

    public override void PrepareForUpdate(RequestContext c, ApiObject obj, ApiObject old)
    {
        obj.KeepSpec(old);
        obj.KeepStatus(old);
    }

    public override void PrepareForSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old)
    {
        if (subresource == "finalize")
            obj.KeepStatus(old);
        else
            obj.KeepSpec(old);
    }

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old)
    {
        string? phase = obj.As<Namespace>().Status?.Phase;
        var (wanted, deletion) = old.Metadata.IsBeingDeleted ? ("Terminating", "not empty") : ("Active", "empty");
        if (subresource == "status" && phase != wanted)
            yield return FieldError.Invalid(FieldPath.Of("status", "Phase"), phase,
                $"may only be '{wanted}' if `deletionTimestamp` is {deletion}");
        // An invalid value that is already stored must not keep the namespace from being finalized.
        foreach (FieldError error in Validate(c, obj))
            yield return error with { OnlyIfNew = true };
    }

    public override DeletePlan PlanDelete(RequestContext c, ApiObject obj, DeleteOptions options) => DeletePlan.Terminate;

    public override bool HasContent(ApiObject obj) => obj.As<Namespace>().Spec?.Finalizers is { Count: > 0 };

    public override void OnMarkedForDeletion(ApiObject obj)
    {
        Namespace ns = obj.As<Namespace>();
        obj.Set(ns with { Status = (ns.Status ?? new NamespaceStatus()) with { Phase = "Terminating" } });
    }

    protected override Namespace Default(Namespace obj)
    {
        if (string.IsNullOrEmpty(obj.Status?.Phase))
            obj = obj with { Status = (obj.Status ?? new NamespaceStatus()) with { Phase = "Active" } };
        if (obj.Labels.GetValueOrDefault(NameLabel, "") == obj.Name)
            return obj;
        var labels = new Dictionary<string, string>(obj.Labels, StringComparer.Ordinal) { [NameLabel] = obj.Name };
        if (obj.Name.Length == 0)
            labels.Remove(NameLabel); // webhooks select by it before the name is generated
        return obj with { Metadata = obj.Metadata! with { Labels = labels } };
    }

    protected override Namespace PrepareForCreate(RequestContext c, Namespace obj)
    {
        obj = Default(obj); // the label needs the name, which may just have been generated
        IReadOnlyList<string> finalizers = obj.Spec?.Finalizers ?? [];
        return finalizers.Contains(Finalizer) ? obj : obj with { Spec = new NamespaceSpec { Finalizers = [.. finalizers, Finalizer] } };
    }

    protected override void Validate(RequestContext c, Namespace obj, FieldErrors errors)
    {
        if (c.HasGuards)
            NamespaceAnnotations.Check(obj, errors);
        foreach (string finalizer in obj.Spec?.Finalizers ?? [])
        {
            errors.Rule(Spec.Child("finalizers"), finalizer, NameRules.QualifiedName(finalizer));
            if (!finalizer.Contains('/', StringComparison.Ordinal) && finalizer is not (Finalizer or "orphan" or "foregroundDeletion"))
                errors.Invalid(Spec.Child("finalizers"), finalizer, "name is neither a standard finalizer name nor is it fully qualified");
        }
    }
}
