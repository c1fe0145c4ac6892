using System.Collections.Concurrent;
using System.Security.Cryptography;
using MiniKube.ControlPlane.ApiServer.CustomResources;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Testing.Host.Tuning;

/// <summary>Lets the clusters of a host share the schemas of equal definitions, and thereby their compiled validation rules. A schema is
/// kept only while a cluster uses it.</summary>
internal sealed class SharedSchemas
{
    private readonly ConcurrentDictionary<string, WeakReference<SchemaNode>> _schemas = new(StringComparer.Ordinal);

    public SchemaNode Get(KnownDefinition definition, string version, Func<SchemaNode> read)
    {
        var digest = Convert.ToHexString(SHA256.HashData(JsonMember.Of(JsonMember.Of(definition.Stored.Json, "spec"u8), "versions"u8)));
        var key = $"{definition.Name} {definition.Object.Status?.AcceptedNames?.Kind} {version} {digest}";
        if (_schemas.TryGetValue(key, out var known) && known.TryGetTarget(out var schema)) return schema;
        foreach (var unused in _schemas.Where(entry => !entry.Value.TryGetTarget(out _))) _schemas.TryRemove(unused);
        _schemas[key] = new(schema = read());
        return schema;
    }
}
