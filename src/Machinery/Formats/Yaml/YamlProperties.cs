namespace MiniKube.Machinery.Formats.Yaml;

/// <summary>Reads anchors, aliases and tags, and resolves the tags of one document.</summary>
internal sealed class YamlProperties
{
    public const string CoreTags = "tag:yaml.org,2002:";

    /// <summary>The prefix is copied for each value that uses it.</summary>
    private const int MaxTagPrefix = 256;
    private readonly Dictionary<string, string> _prefixes = new(StringComparer.Ordinal) { ["!"] = "!", ["!!"] = CoreTags };

    /// <summary>The name of an anchor or an alias. Unlike in Kubernetes, it may have dots, slashes and any letters.</summary>
    public static string ReadName(YamlCursor at)
    {
        at.Skip();
        var name = at.Take(c => char.IsLetterOrDigit(c) || c is '_' or '-' or '.' or '/');
        return name is [not ('.' or '/'), ..] && (at.IsSeparator(0) || at.Current is '?' or ':' or ',' or ']' or '}' or '%' or '@' or '`')
            ? name.ToString()
            : throw at.Fault("did not find expected alphabetic or numeric character");
    }

    /// <summary>A tag as it is written: <c>!</c>, <c>!name</c>, <c>!handle!name</c> or <c>!&lt;uri&gt;</c>.</summary>
    public static string ReadTag(YamlCursor at)
    {
        var start = at.Offset;
        var isVerbatim = at[1] == '<';
        at.Skip(isVerbatim ? 2 : 1);
        var rest = at.Take(c => char.IsAsciiLetterOrDigit(c) || "_-;/?:@&=+$,.!~*'()[]%".Contains(c, StringComparison.Ordinal));
        if (isVerbatim ? rest.IsEmpty : rest is "!") throw at.Fault("did not find expected tag URI");
        if (isVerbatim && at.Current != '>') throw at.Fault("did not find the expected '>'");
        if (isVerbatim) at.Skip();
        return at.IsSeparator(0) ? at.Since(start).ToString() : throw at.Fault("did not find expected whitespace or line break");
    }

    /// <summary>Unlike Kubernetes, accepts <c>%YAML 1.2</c>. Scalars are typed as in YAML 1.1 all the same.</summary>
    public void AddDirective(YamlToken directive)
    {
        switch (directive.Text.Split([' ', '\t'], 4, StringSplitOptions.RemoveEmptyEntries))
        {
            case ["%YAML", "1.1" or "1.2", ..]: break;
            case ["%YAML", ..]: throw YamlDocuments.Fault("found incompatible YAML document", directive);
            case ["%TAG", _, { Length: > MaxTagPrefix }, ..]: throw YamlDocuments.Fault("the prefix of a %TAG is too long");
            case ["%TAG", var handle, var prefix, ..]: _prefixes[handle] = prefix; break;
            default: throw YamlDocuments.Fault("found unknown directive name", directive.Line == 0 ? null : directive.Line + 1);
        }
    }

    public string Resolve(YamlToken tag)
    {
        var text = tag.Text;
        if (text == "!") return text;
        if (text[1] == '<') return text[2..^1];
        var name = text.Skip(1).TakeWhile(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-').Count();
        var handle = text.ElementAtOrDefault(name + 1) == '!' ? text[..(name + 2)] : "!";
        return _prefixes.TryGetValue(handle, out var prefix)
            ? prefix + text[handle.Length..]
            : throw YamlDocuments.Fault("found undefined tag handle", tag);
    }
}
