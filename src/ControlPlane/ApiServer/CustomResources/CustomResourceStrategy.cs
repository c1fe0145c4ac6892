using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Protections;
using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;
using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions.Rules;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.CustomResources;

/// <summary>Custom resources follow their schema. No object is created once the definition is being deleted.</summary>
/// <param name="definition">The metadata of the definition.</param>
/// <param name="type">Its schema has the validation rules.</param>
/// <param name="fields">What field selectors can use.</param>
public sealed class CustomResourceStrategy(
    ObjectMeta definition, ResourceType type, IReadOnlyDictionary<string, Func<JsonElement, string>> fields) : ResourceStrategy
{
    private const string Status = "status";

    private static readonly FieldError Unchecked = FieldError.Invalid(FieldPath.Root, null,
        "some validation rules were not checked because the object was invalid; correct the existing errors to complete validation");

    /// <summary>Servers that share a schema also share its compiled rules.</summary>
    private static readonly ConditionalWeakTable<SchemaNode, RuleTree?> Compiled = [];

    /// <summary>Null if there are none. What a definition may not contain was refused when it was written.</summary>
    private readonly Lazy<RuleTree?> _rules =
        new(() => Compiled.GetValue(type.Schema!, schema => RuleTree.Build(schema, FieldPath.Root, [])));

    public override IReadOnlyDictionary<string, Func<JsonElement, string>> SelectableFields { get; } = fields;

    /// <summary>The storage version, unless it is this version or a webhook converts to it.</summary>
    public ResourceType? OtherStorageVersion { get; init; }

    public override bool TracksGeneration => true;

    public override bool AllowUnconditionalUpdate => false;

    public override JsonObject? CreateStatus(RequestContext c) => null;

    public override async ValueTask<IAllocation?> BeginCreateAsync(RequestContext c, ApiObject obj, CancellationToken cancellationToken)
    {
        await ConfirmCreateAsync(c, cancellationToken);
        return null;
    }

    public override async ValueTask<CreationParent?> ConfirmCreateAsync(RequestContext c, CancellationToken cancellationToken)
    {
        ResourceDescriptor definitions = CustomResourceDefinitionResource.Descriptor;
        StoredObject? found = await c.Objects.FindAsync(definitions, "", definition.Name!, cancellationToken);
        ObjectMeta? cached = found is null ? null : KnownDefinition.Of(found)?.Object.Metadata;
        Confirm(cached is { DeletionTimestamp: null } && cached.Uid == definition.Uid);
        return new CreationParent(definitions, definition.Name!, found!.ResourceVersion,
            now => Confirm(now is { Metadata.IsBeingDeleted: false } && now.Metadata.Uid == definition.Uid));

        void Confirm(bool isActive)
        {
            if (!isActive)
                throw ApiErrors.Forbidden(new GroupResource(type.Group, type.Plural), c.Name,
                    "create not allowed while custom resource definition is terminating");
        }
    }

    public override void PrepareForCreate(RequestContext c, ApiObject obj)
    {
        if (c.Resource.Subresource(Status) is not null && obj.Document.ContainsKey(Status))
            obj.Edit().Remove(Status);
    }

    public override void PrepareForUpdate(RequestContext c, ApiObject obj, ApiObject old)
    {
        base.PrepareForUpdate(c, obj, old);
        // Without the subresource, status is a member like any other.
        if (obj.Metadata.Generation == old.Metadata.Generation && !JsonNode.DeepEquals(obj.Document[Status], old.Document[Status]))
            obj.Metadata.Generation++;
    }

    /// <summary>Removes the fields that the storage version lacks. Unlike Kubernetes, an object that is stored with such fields keeps
    /// them, so that an update loses no data.</summary>
    public override void PrepareForStorage(ApiObject obj, ApiObject? old)
    {
        if (OtherStorageVersion?.Schema is { } schema && (old is null || Pruner.Prune(old.Document.DeepClone(), schema) == 0))
            Pruner.Prune(obj.Edit(), schema);
    }

    public override IEnumerable<FieldError> Validate(RequestContext c, ApiObject obj) =>
        [.. CheckScale(c, obj), .. CheckRules(c, obj, null)];

    public override IEnumerable<FieldError> ValidateUpdate(RequestContext c, ApiObject obj, ApiObject old) =>
        [.. CheckScale(c, obj), .. CheckRules(c, obj, old)];

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old) =>
    [
        .. ExpensiveSchemas.Validate(obj.Document, old.Document, type.Schema!, c.Cancellation),
        .. CheckScale(c, obj),
        .. CheckRules(c, obj, old),
    ];

    public override IEnumerable<string> WarnOfAdditions(ApiObject obj, ApiObject? old) => obj.Metadata.Finalizers
        .Where(name => !name.Contains('/') && name is not ("orphan" or "foregroundDeletion" or "kubernetes"))
        .Except(old?.Metadata.Finalizers ?? [], StringComparer.Ordinal)
        .Select(name => $"metadata.finalizers: \"{name}\": prefer a domain-qualified finalizer name "
            + $"{(name.Contains('.') ? "including a path (/) " : "")}to avoid accidental conflicts with other finalizer writers");

    /// <summary>The members that the scale shows must fit into it.</summary>
    private static IEnumerable<FieldError> CheckScale(RequestContext c, ApiObject obj)
    {
        if (c.Resource.Subresource("scale")?.Scale is not { } paths)
            yield break;
        foreach (string[] path in (string[][])[paths.SpecReplicas, paths.StatusReplicas])
        {
            if (CheckReplicas(obj.Document, path) is { } error)
                yield return error with { OnlyIfNew = true };
        }
    }

    private static FieldError? CheckReplicas(JsonNode? node, string[] path)
    {
        var field = FieldPath.Of($".{string.Join('.', path)}");
        foreach (string step in path)
        {
            if (node is not JsonObject parent)
                return FieldError.Invalid(field, 0, $"the parent of {step} should be an object");
            if ((node = parent[step]) is null)
                return null;
        }
        JsonValueKind kind = node!.GetValueKind();
        return kind != JsonValueKind.Number || !long.TryParse(node.ToJsonString(), provider: null, out long count)
            ? FieldError.Invalid(field, 0, $"{field} accessor error: {GoText.Plain(node)} is of the type {GoType(kind)}, expected int64")
            : count < 0 ? FieldError.Invalid(field, count, "should be a non-negative integer")
            : count > int.MaxValue ? FieldError.Invalid(field, count, $"should be less than or equal to {int.MaxValue}")
            : null;
    }

    private static string GoType(JsonValueKind kind) => kind switch
    {
        JsonValueKind.String => "string",
        JsonValueKind.Number => "float64",
        JsonValueKind.Object => "map[string]interface {}",
        JsonValueKind.Array => "[]interface {}",
        _ => "bool",
    };

    private IReadOnlyList<FieldError> CheckRules(RequestContext c, ApiObject obj, ApiObject? old)
    {
        if (_rules.Value is not { } rules)
            return [];
        IReadOnlyList<FieldError> errors = ExpensiveSchemas.Validate(obj.Document, old?.Document, type.Schema!, c.Cancellation);
        // Rules rely on the types, sizes and required members of the schema, but not on its other checks.
        return obj.Metadata.Name.Length == 0 || errors.Any(e => e.Type is not (FieldErrorType.Invalid or FieldErrorType.Duplicate))
            ? [Unchecked]
            : RuleEvaluation.Check(rules, obj.Document, old?.Document, c.Cancellation);
    }
}
