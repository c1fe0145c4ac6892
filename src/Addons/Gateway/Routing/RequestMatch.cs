using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using MiniKube.Machinery.Api.Patterns;

namespace MiniKube.Addons.Gateway.Routing;

/// <summary>In ascending order of precedence.</summary>
internal enum MatchKind
{
    Prefix,
    Pattern,
    Exact,
}

/// <summary>A condition on a path, a header or a query parameter.</summary>
/// <param name="Pattern">With a prefix, it widens a refusal, so a search that is given up counts as a match.</param>
internal sealed record TextMatch(MatchKind Kind, string Value, ValuePattern? Pattern = null)
{
    /// <summary>About a millisecond. A search that takes more does not match.</summary>
    private const long MaxSteps = 100_000;

    /// <summary>Decides instead of a prefix, which then only gives the precedence. If it times out, the request fails.</summary>
    public Regex? Expression { get; init; }

    public static TextMatch PathPrefix(string path) => new(MatchKind.Prefix, UrlPath.Normalize(path).TrimEnd('/'));

    public static TextMatch ExactPath(string path) => new(MatchKind.Exact, UrlPath.Normalize(path));

    public bool Matches(string? text)
    {
        var steps = MaxSteps;
        return text is not null && Kind switch
        {
            MatchKind.Prefix when Expression is not null => Expression.IsMatch(text),
            MatchKind.Prefix => UrlPath.HasPrefix(text, Value) || Pattern?.Matches(text, ref steps) == true || steps < 0,
            MatchKind.Exact => text == Value,
            _ => Pattern!.Matches(text, ref steps),
        };
    }
}

/// <summary>The conditions of a route, all of which a request must meet.</summary>
internal sealed record RequestMatch(TextMatch Path)
{
    public string? Method { get; init; }

    public IReadOnlyList<(string Name, TextMatch Value)> Headers { get; init; } = [];

    public IReadOnlyList<(string Name, TextMatch Value)> Query { get; init; } = [];

    /// <summary>Of two matches, the higher one wins. For paths alone, Ingress and Gateway API agree on that.</summary>
    public (MatchKind, int, bool, int, int) Precedence => (Path.Kind, Path.Value.Length, Method is not null, Headers.Count, Query.Count);

    /// <param name="path">That of the request, normalized.</param>
    public bool Matches(HttpRequest request, string path) =>
        Path.Matches(path) && (Method is null || Method == request.Method)
        && (Headers.Count + Query.Count == 0 || MatchesValues(request));

    /// <summary>The first value. Unlike <see cref="HttpRequest.Query"/>, it tells names apart by case.</summary>
    private static string? QueryValue(HttpRequest request, string name)
    {
        foreach (var pair in new QueryStringEnumerable(request.QueryString.Value))
        {
            if (pair.DecodeName().Span.SequenceEqual(name)) return pair.DecodeValue().ToString();
        }

        return null;
    }

    private bool MatchesValues(HttpRequest request) =>
        Headers.All(h => h.Value.Matches(request.Headers[h.Name])) && Query.All(q => q.Value.Matches(QueryValue(request, q.Name)));
}
