using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Backends;

/// <summary>
/// A request target as sent by the client, split where the path of the backend begins. Escapes are preserved: <c>a%23b</c> is one name.
/// </summary>
/// <param name="Prefix">Everything up to and including <c>/proxy</c>.</param>
/// <param name="Rest">The path for the backend: empty, or with its leading slash.</param>
/// <param name="Query">Empty, or with its question mark.</param>
public readonly record struct ProxyPath(string Prefix, string Rest, string Query)
{
    // api, v1, [namespaces, NAMESPACE,] RESOURCE, NAME, proxy
    private const int Segments = 5;
    private const int SegmentsInNamespace = 7;

    /// <exception cref="StatusException">400: the path is not plain, or has dot segments, which could leave the authorized
    /// part.</exception>
    public static ProxyPath Of(HttpContext http)
    {
        string target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        int question = target.IndexOf('?', StringComparison.Ordinal);
        string path = question < 0 ? target : target[..question];
        if (!path.StartsWith('/') || UnescapedSegments(path).Any(s => s is "." or ".."))
            throw ApiErrors.BadRequest("the path of a proxied request must not contain \".\" or \"..\" segments");
        bool inNamespace = RequestInfo.TryParse(http.Request.Path.Value ?? "", out RequestInfo info) && info.InNamespace;
        int end = End(path, inNamespace ? SegmentsInNamespace : Segments);
        return new ProxyPath(path[..end], path[end..], target[path.Length..]);
    }

    /// <summary>Whether a link, followed from this path, leads to the same backend. False if clients could disagree about that.</summary>
    public bool Contains(string link)
    {
        const string Origin = "https://server";
        string target = link.Split('?', '#')[0];
        bool namesServer = target.StartsWith("//", StringComparison.Ordinal) || target.Split('/')[0].Contains(':');
        bool goesUp = UnescapedSegments(target).Contains("..");
        if (namesServer || goesUp || target.Any(c => c is < ' ' or > '~' or '\\') || target.StartsWith(' '))
            return false;
        return Uri.TryCreate(new Uri(Origin + Prefix + Rest), target, out Uri? result)
            && result.AbsoluteUri.StartsWith(new Uri($"{Origin}{Prefix}/").AbsoluteUri, StringComparison.Ordinal);
    }

    /// <summary>Some clients and servers unescape a path, or take backslashes for slashes, before they resolve its dot segments.</summary>
    private static string[] UnescapedSegments(string path) => Uri.UnescapeDataString(path).Split('/', '\\');

    /// <summary>The end of the given number of segments, not counting empty ones.</summary>
    private static int End(string path, int segments)
    {
        int at = 0;
        for (; segments > 0; segments--)
        {
            while (at < path.Length && path[at] == '/')
                at++;
            while (at < path.Length && path[at] != '/')
                at++;
        }
        return at;
    }
}
