using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;

/// <summary>What a definition has to fulfil: its names, group, scope and versions. The schemas have <see cref="SchemaRules"/>.</summary>
internal static class DefinitionRules
{
    private static readonly FieldPath Spec = FieldPath.Of("spec");
    private static readonly FieldPath Names = Spec.Child("names");
    private static readonly FieldPath Versions = Spec.Child("versions");

    /// <param name="old">Null for a new definition.</param>
    public static void Check(
        CustomResourceDefinition definition, CustomResourceDefinition? old, FieldErrors errors, CancellationToken cancellationToken)
    {
        if (definition.Spec is not { Names: { } names } spec)
            return; // missing members are reported by the schema
        if (old is null && definition.Name.Length > 0 && definition.Name != $"{names.Plural}.{spec.Group}")
            errors.Invalid(FieldPath.Of("metadata", "name"), definition.Metadata?.Name, "must be spec.names.plural+\".\"+spec.group");
        CheckGroup(definition, spec.Group, errors);
        errors.RequireText(Spec.Child("scope"), spec.Scope);
        if (spec.Scope is not ("" or "Cluster" or "Namespaced"))
            errors.NotSupported(Spec.Child("scope"), spec.Scope, "Cluster", "Namespaced");
        if (spec.PreserveUnknownFields == true)
        {
            errors.Invalid(Spec.Child("preserveUnknownFields"), true,
                "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead");
        }
        CheckVersions(spec, old?.Spec, errors, cancellationToken);
        CheckNames(names, errors);
        ConversionRules.Check(spec.Conversion, Spec.Child("conversion"), errors);
        if (old?.Spec is { } was)
            CheckChange(spec, was, old.Status.IsServed(), errors);
        CheckStoredVersions(definition, errors);
    }

    private static void CheckChange(CustomResourceDefinitionSpec now, CustomResourceDefinitionSpec was, bool isEstablished,
        FieldErrors errors)
    {
        if (isEstablished)
        {
            errors.Same(Spec.Child("scope"), now.Scope, was.Scope);
            errors.Same(Names.Child("kind"), now.Names?.Kind, was.Names?.Kind);
            ConversionRules.CheckChange(now.Conversion, was.Conversion, Spec.Child("conversion"), errors);
        }
        errors.Same(Spec.Child("group"), now.Group, was.Group);
        errors.Same(Names.Child("plural"), now.Names?.Plural, was.Names?.Plural);
    }

    private static void CheckGroup(CustomResourceDefinition definition, string group, FieldErrors errors)
    {
        errors.RequireText(Spec.Child("group"), group);
        if (group.Length == 0)
            return;
        if (NameRules.Dns1123Subdomain(group) is { } complaint)
            errors.Invalid(Spec.Child("group"), group, complaint);
        else if (!group.Contains('.', StringComparison.Ordinal))
            errors.Invalid(Spec.Child("group"), group, "should be a domain with at least one dot");
        FieldPath path = FieldPath.Of("metadata", "annotations").Key(ApiApproval.Annotation);
        if (ApiApproval.Of(definition) is { Reason: ApiApproval.Missing } missing)
            errors.Required(path, missing.Message);
        else if (ApiApproval.Of(definition) is { Reason: ApiApproval.Invalid } invalid)
            errors.Invalid(path, definition.Metadata!.Annotations![ApiApproval.Annotation], invalid.Message);
    }

    private static void CheckNames(CustomResourceDefinitionNames names, FieldErrors errors)
    {
        errors.RequireText(Names.Child("plural"), names.Plural);
        errors.RequireText(Names.Child("singular"), names.Singular);
        errors.RequireText(Names.Child("kind"), names.Kind);
        errors.RequireText(Names.Child("listKind"), names.ListKind);
        CheckNameFormats(names, Names, errors);
    }

    /// <summary>Allows missing names, because those in the status are accepted one by one.</summary>
    public static void CheckNameFormats(CustomResourceDefinitionNames names, FieldPath path, FieldErrors errors)
    {
        Label(path.Child("plural"), names.Plural, errors);
        Label(path.Child("singular"), names.Singular, errors);
        MixedCase(path.Child("kind"), names.Kind, errors);
        MixedCase(path.Child("listKind"), names.ListKind, errors);
        if (names.Kind.Length > 0 && names.Kind == names.ListKind)
            errors.Invalid(path.Child("listKind"), names.ListKind, "kind and listKind may not be the same");
        Labels(path.Child("shortNames"), names.ShortNames, errors);
        Labels(path.Child("categories"), names.Categories, errors);
    }

    private static void CheckVersions(CustomResourceDefinitionSpec spec, CustomResourceDefinitionSpec? was, FieldErrors errors,
        CancellationToken cancellationToken)
    {
        if (errors.TooMany(Versions, spec.Versions.Count, OwnLimits.DefinitionVersions))
            return;
        if (spec.Versions.Count > 0 && spec.Versions.DistinctBy(v => v.Name).Count() < spec.Versions.Count)
            errors.Invalid(Versions, Summary(spec), "must contain unique version names");
        if (spec.Versions.Count(v => v.Storage) != 1)
            errors.Invalid(Versions, Summary(spec), "must have exactly one version marked as storage version");
        JsonNode?[] documents = spec.Versions.Count > 1 ? [.. spec.Versions.Select(JsonEquality.ToNode)] : [];
        var budget = new DefinitionBudget(cancellationToken);
        Dictionary<string, bool> same = new(StringComparer.Ordinal);
        for (int i = 0; i < spec.Versions.Count; i++)
            VersionRules.Check(spec.Versions[i], Versions.Index(i), IsSame, StoredSchema(spec.Versions[i].Name), budget, errors);
        // Kubernetes keeps the name of the first version in a field of v1beta1, too.
        errors.IfSet(FieldPath.Of("spec", "version"), spec.Versions is [var first, ..] ? first.Name : null, NameRules.Dns1035Label);

        JSONSchemaProps? StoredSchema(string name) => was?.Versions.FirstOrDefault(v => v.Name == name)?.Schema?.OpenAPIV3Schema;

        bool IsSame(string member) => same.TryGetValue(member, out bool known)
            ? known
            : same[member] = documents.All(version => JsonNode.DeepEquals(version![member], documents[0]![member]));
    }

    private static void CheckStoredVersions(CustomResourceDefinition definition, FieldErrors errors)
    {
        IReadOnlyList<string> stored = definition.Status?.StoredVersions ?? [];
        if (stored.Count == 0)
            errors.Invalid(FieldPath.Of("status", "storedVersions"), null, "must have at least one stored version");
        for (int i = 0; i < stored.Count; i++)
        {
            string version = stored[i];
            if (definition.Spec!.Versions.All(v => v.Name != version))
            {
                errors.Invalid(FieldPath.Of("status", "storedVersions").Index(i), version,
                    $"missing from spec.versions; {version} was previously a storage version, and must remain in spec.versions until a storage migration ensures no data remains persisted in {version} and removes {version} from status.storedVersions");
            }
        }
    }

    /// <summary>The versions without their schemas and other details.</summary>
    private static JsonArray? Summary(CustomResourceDefinitionSpec spec) => spec.Versions.Count == 0
        ? null
        : InternalValue.OfEach(spec.Versions.Select(v =>
            v with { Schema = null, Subresources = null, AdditionalPrinterColumns = null, SelectableFields = null }));

    private static void Labels(FieldPath path, IReadOnlyList<string>? texts, FieldErrors errors)
    {
        for (int i = 0; i < (texts?.Count ?? 0); i++)
            errors.Rule(path.Index(i), texts![i], NameRules.Dns1035Label(texts[i]));
    }

    private static void Label(FieldPath path, string? text, FieldErrors errors)
    {
        if (text is { Length: > 0 })
            errors.Rule(path, text, NameRules.Dns1035Label(text));
    }

    private static void MixedCase(FieldPath path, string? text, FieldErrors errors)
    {
        if (text is { Length: > 0 } && NameRules.Dns1035Label(text.ToLowerInvariant()) is { } complaint)
            errors.Invalid(path, text, "may have mixed case, but should otherwise match: " + complaint);
    }
}
