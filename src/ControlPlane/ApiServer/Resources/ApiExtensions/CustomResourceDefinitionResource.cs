using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Hosting.Features;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;

public static class CustomResourceDefinitionResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<CustomResourceDefinition>(),
        Strategy = new CustomResourceDefinitionStrategy(),
        Printer = new DefinitionTable(),
        StoragePrefix = "apiextensions.k8s.io/customresourcedefinitions",
        StatusKeepsMetadata = true,
    };
}

/// <summary>A definition is removed only after its objects: see <see cref="CustomResources.DefinitionCleanup"/>.</summary>
public sealed class CustomResourceDefinitionStrategy : DefaultingStrategy<CustomResourceDefinition>
{
    public override bool TracksGeneration => true;

    public override bool AllowUnconditionalUpdate => false;

    public override IReadOnlyList<GatedField> GatedFields { get; } =
        [new(Gates.CRDObservedGenerationTracking, "status.observedGeneration", "status.conditions.*.observedGeneration")];

    public override DeletePlan PlanDelete(RequestContext c, ApiObject obj, DeleteOptions options) => DeletePlan.Terminate;

    public override IEnumerable<string> WarnOfAdditions(ApiObject obj, ApiObject? old) =>
        UnknownFormats(obj) is { Count: > 0 } formats
            ? formats.Except(UnknownFormats(old), StringComparer.Ordinal).Select(format => $"unrecognized format \"{format}\"")
            : [];

    /// <summary>Kubernetes ignores the propagation policy. Unlike there, orphaning is honoured, or the dependents would be lost.</summary>
    public override void OnMarkedForDeletion(ApiObject obj)
    {
        obj.Metadata.Finalizers = [.. obj.Metadata.Finalizers.Where(f => f != DeleteSteps.Foreground).Union([DefinitionStatus.Finalizer])];
        CustomResourceDefinition definition = obj.As<CustomResourceDefinition>();
        if (definition.Status.Has(DefinitionStatus.Terminating) || definition.Metadata?.DeletionTimestamp is not { } since)
            return;
        obj.Set(definition.With(DefinitionStatus.Terminating, true, DefinitionStatus.DeletionPending,
            "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon", since.Value));
    }

    public override void PrepareForUpdate(RequestContext c, ApiObject obj, ApiObject old)
    {
        base.PrepareForUpdate(c, obj, old);
        obj.Set(WithStorageVersion(obj.As<CustomResourceDefinition>()));
    }

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old)
    {
        var errors = new FieldErrors(c);
        if (obj.As<CustomResourceDefinition>().Status?.AcceptedNames is { } names)
            DefinitionRules.CheckNameFormats(names, FieldPath.Of("status", "acceptedNames"), errors);
        return errors;
    }

    protected override CustomResourceDefinition Default(CustomResourceDefinition obj)
    {
        if (obj.Spec is not { Names: { } names } spec)
            return obj;
        string singular = string.IsNullOrEmpty(names.Singular) ? names.Kind.ToLowerInvariant() : names.Singular;
        string listKind = string.IsNullOrEmpty(names.ListKind) && names.Kind.Length > 0 ? names.Kind + "List" : names.ListKind ?? "";
        if (singular == names.Singular && listKind == names.ListKind && spec.Conversion is not null)
            return obj;
        return obj with
        {
            Spec = spec with
            {
                Names = names with { Singular = singular, ListKind = listKind },
                Conversion = spec.Conversion ?? new CustomResourceConversion { Strategy = "None" },
            },
        };
    }

    protected override CustomResourceDefinition PrepareForCreate(RequestContext c, CustomResourceDefinition obj) =>
        WithStorageVersion(obj with
        {
            Status = new CustomResourceDefinitionStatus { Conditions = [], AcceptedNames = new CustomResourceDefinitionNames() },
        });

    protected override void Validate(RequestContext c, CustomResourceDefinition obj, FieldErrors errors) =>
        DefinitionRules.Check(obj, null, errors, c.Cancellation);

    protected override void ValidateUpdate(RequestContext c, CustomResourceDefinition obj, CustomResourceDefinition old,
        FieldErrors errors) => DefinitionRules.Check(obj, old, errors, c.Cancellation);

    private static List<string> UnknownFormats(ApiObject? obj)
    {
        List<string> formats = [];
        foreach (CustomResourceDefinitionVersion version in obj?.As<CustomResourceDefinition>().Spec?.Versions ?? [])
            Visit(version.Schema?.OpenAPIV3Schema);
        return formats;

        void Visit(JSONSchemaProps? schema)
        {
            if (schema is null)
                return;
            if (schema.Format is { Length: > 0 } format && !IsKnown(format, schema.Type))
                formats.Add(format);
            Visit(schema.Items?.Schema);
            foreach (var part in (JSONSchemaProps?[])[.. schema.AllOf ?? [], .. schema.AnyOf ?? [], .. schema.OneOf ?? [], schema.Not])
                Visit(part);
            foreach (JSONSchemaProps property in schema.Properties?.Values ?? [])
                Visit(property);
            Visit(schema.AdditionalProperties?.Schema);
        }
    }

    private static bool IsKnown(string format, string? type) => type switch
    {
        null or "" or "string" => ValueFormats.IsKnown(format),
        "integer" => format is "int32" or "int64",
        "number" => format is "float" or "double",
        _ => false,
    };

    /// <summary>Objects may be stored in every version that was the storage version once.</summary>
    private static CustomResourceDefinition WithStorageVersion(CustomResourceDefinition obj)
    {
        string? storage = obj.Spec?.Versions.FirstOrDefault(v => v.Storage)?.Name;
        IReadOnlyList<string> stored = obj.Status?.StoredVersions ?? [];
        return storage is null || stored.Contains(storage)
            ? obj
            : obj with { Status = (obj.Status ?? new CustomResourceDefinitionStatus()) with { StoredVersions = [.. stored, storage] } };
    }
}
