using System.Text;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Aggregation;

/// <summary>The path and query for an aggregated API server.</summary>
internal static partial class AggregatedPath
{
    private const int MostParameters = 1000;

    /// <summary>The parameters that a request is authorized by. This server ignores their case, but others do not.</summary>
    private static readonly string[] Authorized = ["watch", "fieldSelector", "labelSelector"];

    /// <summary>The target as the client sent it, without repeated slashes. Another server must not find another resource in it than the
    /// one that was authorized here.</summary>
    /// <exception cref="StatusException">400: a segment contains a slash, or is one or two dots; or the query is ambiguous.
    /// </exception>
    public static string Of(HttpContext http)
    {
        string target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        int question = target.IndexOf('?', StringComparison.Ordinal);
        string path = question < 0 ? target : target[..question];
        string[] segments = path.Split('/', StringSplitOptions.RemoveEmptyEntries);
        if (!path.StartsWith('/') || segments.Select(Uri.UnescapeDataString).Any(s => s is "." or ".." || s.Contains('/')))
            throw ApiErrors.BadRequest("the path of a request to an aggregated API must not contain \".\", \"..\" or \"%2F\" in a segment");
        // Servers drop parameters that they cannot parse or that are too many, and some separate them with semicolons.
        if (target.AsSpan(path.Length).Count('&') >= MostParameters || Unescaped().IsMatch(target, path.Length))
            throw ApiErrors.BadRequest($"the query must escape \";\" and \"%\", and have at most {MostParameters} parameters");
        foreach (QueryStringEnumerable.EncodedNameValuePair pair in new QueryStringEnumerable(target[path.Length..]))
        {
            string name = pair.DecodeName().ToString();
            if (Authorized.FirstOrDefault(p => p != name && p.Equals(name, StringComparison.OrdinalIgnoreCase)) is { } meant)
                throw ApiErrors.BadRequest($"the parameter \"{name}\" must be spelled \"{meant}\"");
        }
        // Go's Unicode case folding reads "false" with a long s (U+017F) as "false".
        if (!Ascii.IsValid(http.Request.Query["watch"].ToString()))
            throw ApiErrors.BadRequest("the parameter \"watch\" must not contain non-ASCII characters");
        // Servers with a proxy subresource redirect "proxy" to "proxy/".
        return $"/{string.Join('/', segments)}{(path.EndsWith('/') ? "/" : "")}{target[path.Length..]}";
    }

    [GeneratedRegex(";|%(?![0-9A-Fa-f]{2})")]
    private static partial Regex Unescaped();
}
