using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.CustomResources.Conversion;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Protections;
using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Api.Types.Autoscaling;

namespace MiniKube.ControlPlane.ApiServer.CustomResources;

/// <summary>Makes the descriptors of custom resources, one for each version. A version that is not served has no verbs.</summary>
internal static class CustomResourceDescriptors
{
    /// <param name="definition">An established definition.</param>
    /// <param name="schemaOf">The schema of a version. It is read when the version is first used, so that it does not delay the start.
    /// </param>
    /// <param name="clients">For its conversion webhook.</param>
    /// <param name="source">See <see cref="SchemaSource"/>.</param>
    public static IReadOnlyList<ResourceDescriptor> Of(
        CustomResourceDefinition definition, Func<string, JSONSchemaProps> schemaOf, WebhookClients clients,
        Func<string, Func<SchemaNode>, SchemaNode>? source = null)
    {
        CustomResourceDefinitionSpec spec = definition.Spec!;
        string storedVersion = $"{spec.Group}/{spec.Versions.First(v => v.Storage).Name}";
        WebhookConverter? converter = null;
        if (spec.Conversion is { Strategy: ConversionRules.Webhook, Webhook: { ClientConfig: { } client } webhook })
            converter = new WebhookConverter(definition.Status!.AcceptedNames!.Kind, storedVersion, webhook.ConversionReviewVersions,
                clients.For(client))
            {
                TakesTurns = clients.HasConversionTurns,
            };
        var types = spec.Versions.Select(v => TypeOf(definition, v, schemaOf, source ?? ((_, read) => read())))
            .ToDictionary(t => t.ApiVersion, StringComparer.Ordinal);
        ResourceDescriptor[] unserved = [.. spec.Versions.Where(v => !v.Served).Select(v => Describe(v, []))];
        return [.. spec.Versions.Where(v => v.Served || v.Storage).Select(v => Describe(v, unserved))];

        ResourceDescriptor Describe(CustomResourceDefinitionVersion version, IReadOnlyList<ResourceDescriptor> others)
        {
            ResourceType type = types[$"{spec.Group}/{version.Name}"];
            var strategy = new CustomResourceStrategy(definition.Metadata!, type, Selectable.Of([.. type.SelectableFields]))
            {
                OtherStorageVersion = converter is null && !version.Storage ? types[storedVersion] : null,
            };
            return Of(definition, type, version, strategy, FormOf(type, types, storedVersion, converter), others);
        }
    }

    private static ResourceDescriptor Of(
        CustomResourceDefinition definition, ResourceType type, CustomResourceDefinitionVersion version, CustomResourceStrategy strategy,
        StoredForm form, IReadOnlyList<ResourceDescriptor> unserved)
    {
        return new ResourceDescriptor
        {
            Type = type,
            Strategy = strategy,
            Printer = new CustomResourceTable(version.AdditionalPrinterColumns),
            Scale = version.Subresources?.Scale is { } scale ? PathsOf(scale, definition.Spec!) : new ScalePaths(),
            StatusKeepsMetadata = true,
            UnservedVersions = unserved,
            Warning = version.Deprecated != true ? null : version.DeprecationWarning ?? Deprecation(type, definition.Spec!),
            StoredAs = form,
        };
    }

    private static string Deprecation(ResourceType type, CustomResourceDefinitionSpec spec)
    {
        string? best = spec.Versions.Where(v => v.Served && v.Deprecated != true).Select(v => v.Name).Min(ApiVersionOrder.Comparer);
        bool isNewer = best is not null && ApiVersionOrder.Comparer.Compare(best, type.Version) < 0;
        return $"{type.ApiVersion} {type.Kind} is deprecated{(isNewer ? $"; use {type.Group}/{best} {type.Kind}" : "")}";
    }

    /// <summary>An object that is read gets the defaults of the version in which it is stored, and of no other.</summary>
    private static StoredForm FormOf(
        ResourceType type, Dictionary<string, ResourceType> types, string storedVersion, WebhookConverter? converter)
    {
        string prefix = $"{type.Group}/{type.Plural}";
        return converter is null
            ? new StoredForm(prefix, obj => With(obj, storedVersion), ReadWithoutWebhook) { Version = storedVersion }
            : new StoredForm(prefix, obj => obj, obj => VersionOf(obj) is { } own ? Read(obj, own) : obj)
            {
                Version = storedVersion,
                Converter = converter,
                FromConverted = obj => Pruned(obj, type),
                ServedVersions = [.. types.Values.Where(t => t.Verbs.Count > 0).Select(t => t.ApiVersion)],
                SchemaOf = version => types.GetValueOrDefault(version)?.Schema,
            };

        ResourceType? VersionOf(JsonObject obj) => types.GetValueOrDefault((string?)obj["apiVersion"] ?? "");

        JsonObject ReadWithoutWebhook(JsonObject obj)
        {
            ResourceType? own = VersionOf(obj);
            if (ReferenceEquals(own, type))
                return Read(obj, type);
            // Unlike Kubernetes, does not prune with the object's own version: it may be stored with fields that only others have.
            if (own is not null)
                ExpensiveSchemas.Default(obj, own.Schema!);
            return Pruned(obj, type);
        }
    }

    private static ResourceType TypeOf(
        CustomResourceDefinition definition, CustomResourceDefinitionVersion version, Func<string, JSONSchemaProps> schemaOf,
        Func<string, Func<SchemaNode>, SchemaNode> source)
    {
        string group = definition.Spec!.Group;
        CustomResourceDefinitionNames names = definition.Status!.AcceptedNames!;
        string reversed = string.Join('.', group.Split('.').Reverse());
        SubresourceType?[] subresources =
        [
            version.Subresources?.Status is null ? null : SubresourceType.Status,
            version.Subresources?.Scale is null ? null : SubresourceType.Of<Scale>("scale"),
        ];
        return new ResourceType
        {
            Group = group,
            Version = version.Name,
            Kind = names.Kind,
            Plural = definition.Spec.Names!.Plural, // unlike the accepted one, unique and immutable
            Singular = names.Singular ?? names.Kind.ToLowerInvariant(),
            ListKind = names.ListKind ?? $"{names.Kind}List",
            Namespaced = definition.Spec.Scope == "Namespaced",
            ShortNames = names.ShortNames ?? [],
            Categories = names.Categories ?? [],
            SelectableFields = [.. (version.SelectableFields ?? []).Select(f => f.JsonPath[1..])],
            Verbs = version.Served ? ResourceVerbs.All : [],
            Subresources = [.. subresources.OfType<SubresourceType>()],
            LazySchema = new(() => source(version.Name, () => OpenApiSchemaReader.ReadKind(
                ApiJson.ToElement(schemaOf(version.Name)),
                new ApiKindAttribute(group, version.Name, names.Kind), $"{reversed}.{version.Name}.{names.Kind}"))),
        };
    }

    private static ScalePaths PathsOf(CustomResourceSubresourceScale scale, CustomResourceDefinitionSpec spec) => new()
    {
        SpecReplicas = Steps(scale.SpecReplicasPath),
        StatusReplicas = Steps(scale.StatusReplicasPath),
        Selector = Steps(scale.LabelSelectorPath ?? ""),
        Versions = spec.Versions.Where(v => v.Subresources?.Scale is not null)
            .ToDictionary(v => $"{spec.Group}/{v.Name}", v => Steps(v.Subresources!.Scale!.SpecReplicasPath), StringComparer.Ordinal),
    };

    /// <summary>As in Kubernetes, only dots have a meaning: an index is part of a name.</summary>
    private static string[] Steps(string path) => path.Split('.')[1..];

    /// <summary>Objects may have been written under an earlier schema.</summary>
    private static JsonObject Read(JsonObject obj, ResourceType type) =>
        // A default may have unknown members in the metadata of an embedded resource.
        ExpensiveSchemas.Default(Pruned(obj, type), type.Schema!) ? Pruned(obj, type) : obj;

    private static JsonObject Pruned(JsonObject obj, ResourceType type)
    {
        Pruner.Prune(obj, type.Schema!);
        return With(obj, type.ApiVersion);
    }

    private static JsonObject With(JsonObject obj, string apiVersion)
    {
        obj["apiVersion"] = apiVersion;
        return obj;
    }
}
