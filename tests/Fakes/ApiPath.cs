using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Fakes;

/// <summary>A request path taken apart: which kind, which object, which subresource.</summary>
public sealed record ApiPath(ResourceType Kind, string Namespace, string Name, string Subresource)
{
    private static readonly Dictionary<string, ResourceType> Kinds = BuiltInResources.All
        .ToDictionary(p => p.Root + "/" + p.Plural, StringComparer.Ordinal);

    public static ApiPath? Parse(string path, params IEnumerable<ResourceType> custom)
    {
        var parts = path.Trim('/').Split('/').Select(Uri.UnescapeDataString).ToList();
        var rootLength = parts[0] == "api" ? 2 : 3;
        if (parts.Count <= rootLength) return null;
        var root = "/" + string.Join('/', parts.Take(rootLength));
        var rest = parts.Skip(rootLength).ToList();
        var ns = "";
        if (rest is ["namespaces", _, not ("status" or "finalize"), ..])
        {
            ns = rest[1];
            rest = rest[2..];
        }
        var kind = Kinds.GetValueOrDefault($"{root}/{rest[0]}") ?? custom.FirstOrDefault(k => k.Root == root && k.Plural == rest[0]);
        return kind is not null
            ? new ApiPath(kind, ns, rest.ElementAtOrDefault(1) ?? "", rest.ElementAtOrDefault(2) ?? "")
            : null;
    }
}
