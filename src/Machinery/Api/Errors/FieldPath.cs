using System.Globalization;
using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Api.Errors;

/// <summary>The way to a field from the root of an object, written <c>spec.containers[0].env[key].value</c>. Immutable;
/// a step costs one small object, and the text is only built when an error is written.</summary>
public sealed class FieldPath
{
    private const int LongestStep = 400;
    private readonly FieldPath? _parent;
    private readonly string _step;
    private readonly bool _isKey;

    private FieldPath(FieldPath? parent, string step, bool isKey)
    {
        _parent = parent;
        _step = step;
        _isKey = isKey;
    }

    /// <summary>The whole object; errors at it are written with the path <c>&lt;nil&gt;</c>.</summary>
    public static FieldPath Root { get; } = new(null, "", false);

    /// <summary>Null for the root.</summary>
    public FieldPath? Parent => _parent;

    /// <summary>The last name, key or index.</summary>
    internal string Step => _step;

    public static FieldPath Of(string name, params ReadOnlySpan<string> more)
    {
        var path = Root.Child(name);
        foreach (var step in more) path = path.Child(step);
        return path;
    }

    public FieldPath Child(string name) => new(this, name, false);

    public FieldPath Index(int index) => new(this, index.ToString(CultureInfo.InvariantCulture), true);

    /// <summary>An entry of a map, or an element of a list named by its key.</summary>
    public FieldPath Key(string key) => new(this, key, true);

    /// <summary>The path without list indexes, such as <c>spec.containers.image</c>.</summary>
    public FieldPath WithoutIndexes() => _parent is null ? this
        : _isKey && _step.All(char.IsAsciiDigit) ? _parent.WithoutIndexes()
        : new(_parent.WithoutIndexes(), _step, _isKey);

    /// <summary>The value at this path; null if there is none.</summary>
    public JsonNode? Find(JsonNode? root) => _parent is null ? root : _parent.Find(root) switch
    {
        JsonObject obj => obj[_step],
        JsonArray list when int.TryParse(_step, CultureInfo.InvariantCulture, out var index) && index < list.Count => list[index],
        _ => null,
    };

    public override string ToString()
    {
        if (_parent is null) return "<nil>";
        var text = new System.Text.StringBuilder();
        Append(text);
        return text.ToString();
    }

    /// <summary>A key is repeated in each error below it. The hash keeps long keys with the same beginning apart.</summary>
    internal static string Shorten(string step) =>
        step.Length <= LongestStep ? step : $"{step[..LongestStep]}...{step.GetHashCode(StringComparison.Ordinal):x}";

    private void Append(System.Text.StringBuilder text)
    {
        if (_parent is null) return;
        _parent.Append(text);
        if (_isKey) text.Append('[').Append(Shorten(_step)).Append(']');
        else text.Append(text.Length > 0 ? "." : "").Append(Shorten(_step));
    }
}
