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
        typeof(Accessor<,>).MakeGenericType(property.DeclaringType!, property.PropertyType), property)!;

    public object? Get(object record) => Access.Get(record);

    /// <summary>Sets the property of a new record to the value after the current token, which is its name.</summary>
    public void Read(object record, ref Utf8JsonReader reader, ObjectReader? sharing)
    {
        try
        {
            reader.Read();
            if (sharing?.Skips(Codec.ItemType) == true) reader.Skip();
            else Access.Set(record, reader.TokenType == JsonTokenType.Null ? null : Codec.Read(ref reader, sharing));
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
            Access.Set(record, value is null ? null : Codec.FromNode(value));
        }
        catch (Exception e) when (Codec.IsMismatch(e))
        {
            throw Invalid(e);
        }
    }

    private JsonException Invalid(Exception e) => new($"invalid value for {property.DeclaringType!.Name}.{Name}: {e.Message}", e);

    /// <summary>Calls a property through delegates. Calls through reflection would generate code for each property.</summary>
    private abstract class Accessor
    {
        public abstract object? Get(object record);

        public abstract void Set(object record, object? value);
    }

    private sealed class Accessor<TRecord, TValue>(PropertyInfo property) : Accessor
    {
        private Func<TRecord, TValue> Getter => field ??= property.GetMethod!.CreateDelegate<Func<TRecord, TValue>>();

        private Action<TRecord, TValue?> Setter => field ??= property.SetMethod!.CreateDelegate<Action<TRecord, TValue?>>();

        public override object? Get(object record) => Getter((TRecord)record);

        public override void Set(object record, object? value) => Setter((TRecord)record, value is null ? default : (TValue)value);
    }
}
