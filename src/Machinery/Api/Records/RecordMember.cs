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

    private IAccessor Access => field ??= property.PropertyType.IsValueType ? ValueAccessorOf(property) : new ReferenceAccessor(property);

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

    private static IAccessor ValueAccessorOf(PropertyInfo property) => (IAccessor)Activator.CreateInstance(
        typeof(ValueAccessor<,>).MakeGenericType(property.DeclaringType!, property.PropertyType), property)!;

    /// <summary>Calls through reflection would generate code for each property.</summary>
    private interface IAccessor
    {
        object? Get(object record);

        void Set(object record, object? value);
    }

    /// <summary>All references are passed alike, so these properties need no generic type of their own. Nothing checks the types: the
    /// record must have the property, and the value must come from the property's codec.</summary>
    private sealed unsafe class ReferenceAccessor(PropertyInfo property) : IAccessor
    {
        private readonly nint _get = property.GetMethod!.MethodHandle.GetFunctionPointer();
        private readonly nint _set = property.SetMethod!.MethodHandle.GetFunctionPointer();

        public object? Get(object record) => ((delegate*<object, object?>)_get)(record);

        public void Set(object record, object? value) => ((delegate*<object, object?, void>)_set)(record, value);
    }

    private sealed class ValueAccessor<TRecord, TValue>(PropertyInfo property) : IAccessor
    {
        private readonly Func<TRecord, TValue> _get = property.GetMethod!.CreateDelegate<Func<TRecord, TValue>>();
        private readonly Action<TRecord, TValue?> _set = property.SetMethod!.CreateDelegate<Action<TRecord, TValue?>>();

        public object? Get(object record) => _get((TRecord)record);

        public void Set(object record, object? value) => _set((TRecord)record, value is null ? default : (TValue)value);
    }
}
