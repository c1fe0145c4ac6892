using System.Text.Json;

namespace MiniKube.Machinery.Formats.Yaml;

/// <summary>A value of a YAML document. Aliases share the value of their anchor, so it does not change once it has been read.</summary>
internal closed class YamlValue
{
    /// <summary>How many levels nest in it; 0 for a scalar.</summary>
    public int Height { get; private set; }

    /// <summary>About its length as JSON.</summary>
    public long Size { get; protected set; } = 2;

    /// <param name="withRepeats">Whether a key that a mapping has several times is written several times. The last one counts.</param>
    public abstract void Write(Utf8JsonWriter writer, bool withRepeats);

    protected void Include(YamlValue part) => (Height, Size) = (Math.Max(Height, part.Height + 1), Size + part.Size + 1);
}

internal sealed class YamlScalar : YamlValue
{
    /// <param name="value">A result of <see cref="YamlScalars.Resolve"/>.</param>
    public YamlScalar(object? value) => (Value, Size) = (value, value is string text ? text.Length + 2 : value is null or bool ? 4 : 8);

    public object? Value { get; }

    /// <summary>Whether this is <c>&lt;&lt;</c>, which as a key merges other mappings in.</summary>
    public bool IsMerge { get; init; }

    public override void Write(Utf8JsonWriter writer, bool withRepeats) => YamlScalars.WriteValue(writer, Value);
}

internal sealed class YamlSequence : YamlValue
{
    public List<YamlValue> Items { get; } = [];

    public void Add(YamlValue item)
    {
        Items.Add(item);
        Include(item);
    }

    public override void Write(Utf8JsonWriter writer, bool withRepeats)
    {
        writer.WriteStartArray();
        foreach (var item in Items) item.Write(writer, withRepeats);
        writer.WriteEndArray();
    }
}

internal sealed class YamlMapping : YamlValue
{
    private readonly OrderedDictionary<string, YamlMember> _members = new(StringComparer.Ordinal);
    private List<YamlMember>? _repeats;

    public IReadOnlyList<YamlMember> Members => _members.Values;

    /// <summary>Adds or replaces a member.</summary>
    /// <returns>Whether the key is new.</returns>
    public bool Set(YamlMember member)
    {
        Include(member.Value);
        Size += member.Name.Length + 3;
        if (_members.TryAdd(member.Name, member)) return true;
        if (!member.IsMerged && _members[member.Name] is { IsMerged: false } earlier) (_repeats ??= []).Add(earlier);
        _members[member.Name] = member;
        return false;
    }

    public override void Write(Utf8JsonWriter writer, bool withRepeats)
    {
        writer.WriteStartObject();
        foreach (var member in withRepeats && _repeats is not null ? _repeats.Concat(Members) : Members)
        {
            writer.WritePropertyName(member.Name);
            member.Value.Write(writer, withRepeats);
        }

        writer.WriteEndObject();
    }
}

/// <param name="Name">The key as JSON has it.</param>
/// <param name="Line">Where the value starts, counted from 0.</param>
internal sealed record YamlMember(string Name, bool KeyIsString, YamlValue Value, int Line)
{
    public bool IsMerged { get; init; }
}
