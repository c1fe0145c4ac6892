using System.Text.Json;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Node.Kubelet.Images.Credentials;

/// <summary>A JSON object whose fields must be known and have the right types. A missing object is like an empty one. All members throw a
/// <see cref="FormatException"/> that names the field, and never quotes its value.</summary>
internal sealed class StrictObject
{
    private readonly Dictionary<string, JsonElement> _fields = new(StringComparer.Ordinal);
    private readonly string _prefix;

    /// <param name="path">Empty for the whole document.</param>
    /// <param name="known">The names of its fields; none for a map.</param>
    public StrictObject(JsonElement element, string path, params string[] known)
    {
        _prefix = path.Length == 0 ? "" : path + ".";
        if (element.ValueKind is JsonValueKind.Undefined or JsonValueKind.Null) return;
        if (element.ValueKind != JsonValueKind.Object)
            throw new FormatException($"{(path.Length == 0 ? "the document" : path)} must be an object");
        foreach (var field in element.EnumerateObject())
        {
            if (known.Length > 0 && !known.Contains(field.Name))
                throw new FormatException($"strict decoding error: unknown field \"{_prefix}{field.Name}\"");
            if (!_fields.TryAdd(field.Name, field.Value))
                throw new FormatException($"strict decoding error: duplicate field \"{_prefix}{field.Name}\"");
        }
    }

    public IEnumerable<string> Names => _fields.Keys;

    public bool Has(string name) => _fields.GetValueOrDefault(name).ValueKind is not (JsonValueKind.Undefined or JsonValueKind.Null);

    public string Text(string name) => Has(name) ? TextOf(_fields[name], name) : "";

    public bool? Flag(string name) => !Has(name) ? null
        : _fields[name].ValueKind is JsonValueKind.True or JsonValueKind.False ? _fields[name].GetBoolean()
        : throw Wrong(name, "true or false");

    public TimeSpan? Duration(string name) => !Has(name) ? null
        : GoDuration.TryParse(Text(name), out var duration) ? duration : throw Wrong(name, "a duration, such as 12h");

    public string[] Texts(string name) => [.. Items(name).Select((item, i) => TextOf(item, $"{name}[{i}]"))];

    public StrictObject Child(string name, params string[] known) => new(_fields.GetValueOrDefault(name), _prefix + name, known);

    public StrictObject[] Children(string name, params string[] known) =>
        [.. Items(name).Select((item, i) => new StrictObject(item, $"{_prefix}{name}[{i}]", known))];

    private JsonElement[] Items(string name) => !Has(name) ? []
        : _fields[name].ValueKind == JsonValueKind.Array ? [.. _fields[name].EnumerateArray()] : throw Wrong(name, "a list");

    private string TextOf(JsonElement value, string name) =>
        value.ValueKind == JsonValueKind.String ? value.GetString()! : throw Wrong(name, "a string");

    private FormatException Wrong(string name, string expected) => new($"{_prefix}{name} must be {expected}");
}
