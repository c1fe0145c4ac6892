using System.Runtime.CompilerServices;
using System.Text;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Protobuf;

/// <summary>A node of a schema, with tables that find its members by number and by UTF-8 name. Thread-safe.</summary>
internal sealed class ProtobufType(SchemaNode node)
{
    public SchemaNode Node { get; } = node;

    public SchemaType Type { get; } = node.Type;

    public bool AllowsOtherValues { get; } = node.AllowsOtherValues;

    /// <summary>Of a list or a map.</summary>
    public ProtobufType? Element { get; } = node.Element is { } element ? new(element) : null;

    /// <summary>Made on first use, because schemas can be recursive.</summary>
    public ProtobufFields Fields => field ??= ProtobufFields.Of(Node);
}

/// <summary>A member that has a field number.</summary>
internal sealed class ProtobufField(SchemaField schema)
{
    public SchemaField Schema { get; } = schema;

    public byte[] Name { get; } = Encoding.UTF8.GetBytes(schema.Name);

    public int Number { get; } = schema.Number;

    /// <inheritdoc cref="SchemaField.Inside"/>
    public int Inside { get; } = schema.Inside;

    public ProtobufType Type { get; } = new(schema.Node);

    /// <summary>Whether the member is left out of the document if its value is the single byte 0: empty, zero or false.</summary>
    public bool OmitsZero { get; } =
        schema is { Zero: Zero.Omitted, Node.Type: SchemaType.String or SchemaType.Integer or SchemaType.Boolean };
}

/// <summary>The members of one object type, shared by all its uses. Immutable.</summary>
internal sealed class ProtobufFields
{
    private static readonly ConditionalWeakTable<SchemaNode, ProtobufFields> Known = new();

    private readonly ProtobufField[] _embedded;
    private readonly ProtobufField?[] _byNumber;

    /// <summary>A hash table with linear probing. Its length is a power of two, and most of it is empty.</summary>
    private readonly ProtobufField?[] _byName;

    private ProtobufFields(SchemaNode node)
    {
        ProtobufField[] fields = [.. node.Fields.Where(f => f.Number > 0).Select(f => new ProtobufField(f))];
        _embedded = Array.FindAll(fields, f => f.Inside > 0);
        _byNumber = new ProtobufField?[fields.Length == 0 ? 0 : fields.Max(f => f.Number) + 1];
        _byName = new ProtobufField?[System.Numerics.BitOperations.RoundUpToPowerOf2((uint)(3 * fields.Length) + 1)];
        foreach (ProtobufField field in fields)
        {
            if (field.Inside == 0)
                _byNumber[field.Number] = field;
            int slot = Hash(field.Name);
            while (_byName[slot & (_byName.Length - 1)] is not null)
                slot++;
            _byName[slot & (_byName.Length - 1)] = field;
        }
    }

    public static ProtobufFields Of(SchemaNode node) => Known.GetValue(node.Definition, static definition => new(definition));

    public ProtobufField? Find(ReadOnlySpan<byte> name)
    {
        for (int slot = Hash(name); _byName[slot & (_byName.Length - 1)] is { } field; slot++)
            if (name.SequenceEqual(field.Name))
                return field;
        return null;
    }

    public ProtobufField? Find(int number, int inside)
    {
        if (inside == 0)
            return number < _byNumber.Length ? _byNumber[number] : null;
        foreach (ProtobufField field in _embedded)
            if (field.Number == number && field.Inside == inside)
                return field;
        return null;
    }

    public bool HasMembersInside(int inside)
    {
        foreach (ProtobufField field in _embedded)
            if (field.Inside == inside)
                return true;
        return false;
    }

    private static int Hash(ReadOnlySpan<byte> name) => name.IsEmpty ? 0 : (name.Length * 31) + (name[0] * 7) + name[^1];
}
