using System.Buffers;
using System.Text;

namespace MiniKube.Machinery.Api.Cel.Documents;

/// <summary>The names of fields in expressions. Some names of JSON are not identifiers, and are written in another way:
/// <c>self.app__dash__name</c>, <c>self.__namespace__</c>.</summary>
public static class FieldNames
{
    private static readonly (string Name, string Escaped)[] Escapes =
        [("__", "__underscores__"), (".", "__dot__"), ("-", "__dash__"), ("/", "__slash__")];

    private static readonly SearchValues<char> Allowed =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.-/");

    private static readonly HashSet<string> Reserved =
    [
        "true", "false", "null", "in", "as", "break", "const", "continue", "else", "for", "function", "if", "import", "let", "loop",
        "package", "namespace", "return", "var", "void", "while",
    ];

    internal static bool IsReserved(string name) => Reserved.Contains(name);

    /// <summary>Null for names that expressions cannot use.</summary>
    public static string? Escape(string name)
    {
        if (name.Length == 0 || char.IsAsciiDigit(name[0])) return null;
        if (Reserved.Contains(name)) return $"__{name}__";
        if (name.AsSpan().ContainsAnyExcept(Allowed)) return null;
        foreach (var (original, escaped) in Escapes) name = name.Replace(original, escaped, StringComparison.Ordinal);
        return name;
    }

    /// <summary>The name in JSON.</summary>
    public static string Unescape(string name)
    {
        if (name.Length > 4 && name.StartsWith("__", StringComparison.Ordinal) && name.EndsWith("__", StringComparison.Ordinal)
            && Reserved.Contains(name[2..^2]))
            return name[2..^2];
        var result = new StringBuilder(name.Length);
        for (var at = 0; at < name.Length;)
        {
            var (original, escaped) = EscapeAt(name.AsSpan(at));
            if (original is null) result.Append(name[at]);
            else result.Append(original);
            at += escaped?.Length ?? 1;
        }

        return result.ToString();
    }

    private static (string? Name, string? Escaped) EscapeAt(ReadOnlySpan<char> text)
    {
        if (text is not ['_', '_', not '_', ..]) return default;
        foreach (var escape in Escapes)
        {
            if (text.StartsWith(escape.Escaped)) return escape;
        }

        return default;
    }
}
