using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>The resource, namespace and name of an object.</summary>
public sealed record ObjectAddress(ResourceType Type, string Namespace, string Name)
{
    public string Path => Type.Path(Namespace, Name);

    public string Display => Type.Named(Name);

    /// <exception cref="CommandException">The server does not know the kind, or the object has no name.</exception>
    public static ObjectAddress Of(JsonObject item, ResourceCatalog catalog, string defaultNamespace)
    {
        var type = catalog.ForKind((string)item["apiVersion"]!, (string)item["kind"]!);
        var name = (string?)item["metadata"]?["name"] ?? throw new CommandException($"a {type.Kind} has no metadata.name");
        return new ObjectAddress(type, (string?)item["metadata"]?["namespace"] ?? defaultNamespace, name);
    }

    /// <summary>The address of an object from a manifest, whose namespace must agree with <c>-n</c>.</summary>
    /// <exception cref="CommandException">The server does not know the kind, the object has no name, or it names another
    /// namespace.</exception>
    public static ObjectAddress Of(JsonObject item, string file, ResourceCatalog catalog, ApiSession session)
    {
        var type = catalog.ForManifest(item, file);
        if ((string?)item["metadata"]?["name"] is { Length: > 0 } name)
            return new ObjectAddress(type, type.Namespaced ? session.NamespaceOf(item) : session.Namespace, name);
        throw new CommandException(
            $"error when retrieving current configuration of: {type.Kind} from \"{file}\": resource name may not be empty");
    }

    /// <summary>The object, or null where it does not exist.</summary>
    public static async Task<JsonObject?> TryGetAsync(ApiSession session, ObjectAddress address, CancellationToken cancellationToken)
    {
        try
        {
            return await session.GetAsync(address.Path, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            return null;
        }
    }
}
