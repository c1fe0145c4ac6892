using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Api.Records;

/// <summary>One property of a record. Everything is prepared on first use, because a process meets few of the properties.</summary>
internal sealed class RecordMember(string name, PropertyInfo property)
{
    public string Name { get; } = name;

    public JsonEncodedText EncodedName { get; } = JsonEncodedText.Encode(name);

    public Codec Codec => field ??= Codec.Of(property.PropertyType);

    private Accessor Access => field ??= (Accessor)Activator.CreateInstance(
        typeof(Accessor<,>).MakeGenericType(property.DeclaringType!, property.PropertyType))!;

    private Func<object, object?> Getter => field ??= Access.Getter(property);

    private Action<object, object?> Setter => field ??= Access.Setter(property);

    public object? Get(object record) => Getter(record);

    /// <summary>Sets the property of a new record to the value after the current token, which is its name.</summary>
    public void Read(object record, ref Utf8JsonReader reader, ObjectReader? sharing)
    {
        try
        {
            reader.Read();
            if (sharing?.Skips(Codec.ItemType) == true) reader.Skip();
            else Setter(record, reader.TokenType == JsonTokenType.Null ? null : Codec.Read(ref reader, sharing));
        }
        catch (Exception e) when (Codec.IsMismatch(e))
        {
            throw Invalid(e);
        }
    }

    /// <summary>Sets the property of a new record.</summary>
    public void Read(object record, JsonNode? value)
    {
        try
        {
            Setter(record, value is null ? null : Codec.FromNode(value));
        }
        catch (Exception e) when (Codec.IsMismatch(e))
        {
            throw Invalid(e);
        }
    }

    private JsonException Invalid(Exception e) => new($"invalid value for {property.DeclaringType!.Name}.{Name}: {e.Message}", e);

    /// <summary>Creates delegates for a property. Calls through reflection would generate code for each property.</summary>
    private abstract class Accessor
    {
        public abstract Func<object, object?> Getter(PropertyInfo property);

        public abstract Action<object, object?> Setter(PropertyInfo property);
    }

    private sealed class Accessor<TRecord, TValue> : Accessor
    {
        public override Func<object, object?> Getter(PropertyInfo property)
        {
            var get = property.GetMethod!.CreateDelegate<Func<TRecord, TValue>>();
            return record => get((TRecord)record);
        }

        public override Action<object, object?> Setter(PropertyInfo property)
        {
            var set = property.SetMethod!.CreateDelegate<Action<TRecord, TValue?>>();
            return (record, value) => set((TRecord)record, value is null ? default : (TValue)value);
        }
    }
}
