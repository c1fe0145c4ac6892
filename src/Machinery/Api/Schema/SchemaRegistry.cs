using System.Collections.Concurrent;
using System.Reflection;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>Every schema of the process, one per type, described when first asked for.</summary>
public static class SchemaRegistry
{
    private static readonly ConcurrentDictionary<Type, SchemaNode> Nodes = new();

    /// <summary>All top-level types of this assembly.</summary>
    public static IEnumerable<Type> KindTypes =>
        NamedTypesOf(typeof(SchemaRegistry).Assembly).Where(t => t.IsDefined(typeof(ApiKindAttribute), inherit: false));

    /// <summary>The types that have a name in OpenAPI or a kind. Empty for an assembly that was built without the generator.</summary>
    public static IEnumerable<Type> NamedTypesOf(Assembly assembly) => RecordCatalogAttribute.Of(assembly)?.NamedTypes ?? [];

    /// <exception cref="NotSupportedException">The type has no wire form.</exception>
    public static SchemaNode For(Type type) =>
        Nodes.TryGetValue(type, out var node) ? node : Nodes.GetOrAdd(type, SchemaReflection.Describe);

    public static SchemaNode For<T>() => For(typeof(T));
}
