using System.Buffers;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Patterns;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>What a path of a refused Ingress covers. Its own controller may read it as a prefix of characters, a wildcard or a regular
/// expression, and none of these requests must reach a broader rule.</summary>
internal static class RefusedPaths
{
    private static readonly SearchValues<char> Operators = SearchValues.Create(@"*+?()[]{}|^$\");

    public static TextMatch MatchOf(string? pathType, string path)
    {
        var literal = path.AsSpan().IndexOfAny(Operators) is >= 0 and var first ? path[..first].TrimEnd('.') : path;
        if (literal == path && pathType == "Exact") return TextMatch.ExactPath(path);
        if (literal == path && pathType == "Prefix") return TextMatch.PathPrefix(path);

        var pattern = new ValuePattern($"(?i)^(?:{path.Replace("/*", "(?:/.*)?", StringComparison.Ordinal)})");

        // With lookarounds or Traefik's {variables}, only the beginning of the path is known.
        if (pattern.Complaint is not null || path.Contains('{', StringComparison.Ordinal)) pattern = new ValuePattern($"(?i)^{literal}");
        return TextMatch.PathPrefix(path) with { Pattern = pattern.Complaint is null ? pattern : null };
    }
}
