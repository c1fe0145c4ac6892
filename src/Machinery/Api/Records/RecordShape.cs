using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Records;

/// <summary>What codecs and schemas know about a record.</summary>
/// <param name="Members">The properties that have a JSON name, in the order of their declaration.</param>
internal sealed record RecordShape(Func<ApiRecord> Create, MemberShape[] Members)
{
    /// <exception cref="NotSupportedException">No shape was generated, and reflection is off.</exception>
    public static RecordShape Of(Type type) => RecordCatalogAttribute.Of(type.Assembly)?.ShapeOf(type) ?? ReflectedRecords.ShapeOf(type);
}

/// <summary>One property of a record. Its type and attributes are loaded only when they are asked for.</summary>
internal abstract class MemberShape(string name, string propertyName, Type declaringType)
{
    /// <summary>The name in JSON.</summary>
    public string Name { get; } = name;

    public string PropertyName { get; } = propertyName;

    public Type DeclaringType { get; } = declaringType;

    public abstract Type Type { get; }

    public abstract Attribute[] Attributes { get; }

    /// <summary>False for an override that does not repeat the JSON name.</summary>
    public virtual bool IsSerialized => true;

    public T? Find<T>()
        where T : Attribute
    {
        foreach (var attribute in Attributes)
        {
            if (attribute is T found) return found;
        }

        return null;
    }

    public abstract object? Get(object record);

    /// <summary>Only for a record that nobody else has seen yet. Null stands for the default of the type.</summary>
    public abstract void Set(object record, object? value);
}
