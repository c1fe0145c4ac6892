using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Addons.Gateway.Routing;

/// <summary>Answers the CORS requests of browsers in place of the backend.</summary>
internal sealed class CorsPolicy(CorsSettings settings)
{
    private readonly string[] _origins = [.. settings.Origins.Select(WithoutDefaultPort)];

    public static bool IsPreflight(HttpRequest request) =>
        HttpMethods.IsOptions(request.Method) && request.Headers is { Origin.Count: > 0, AccessControlRequestMethod.Count: > 0 };

    /// <summary>Sets the headers of the response. The backend's own cannot allow an origin that the policy does not.</summary>
    public void Apply(HttpRequest request, IHeaderDictionary response)
    {
        response.Append("Vary", "Origin");
        response.AccessControlAllowOrigin = default;
        response.AccessControlAllowCredentials = default;
        var origin = request.Headers.Origin.ToString();
        if (origin.Length == 0 || !_origins.Any(pattern => Matches(pattern, WithoutDefaultPort(origin)))) return;

        response.AccessControlAllowOrigin = origin;
        if (settings.AllowsCredentials) response.AccessControlAllowCredentials = "true";

        // With credentials, browsers take a star for the name of a header.
        var exposed = settings.AllowsCredentials ? response.Keys.ToArray() : ["*"];
        if (settings.ExposedHeaders.Count > 0) response.AccessControlExposeHeaders = List(settings.ExposedHeaders, Joined(exposed));
        if (!IsPreflight(request)) return;

        response.AccessControlAllowMethods = List(settings.Methods, request.Headers.AccessControlRequestMethod);
        response.AccessControlAllowHeaders = List(settings.Headers, request.Headers.AccessControlRequestHeaders);
        response.AccessControlMaxAge = settings.MaxAgeSeconds.ToString(CultureInfo.InvariantCulture);
    }

    /// <param name="forStar">What a star in the list stands for.</param>
    private static StringValues List(IReadOnlyList<string> names, StringValues forStar) => names.Contains("*") ? forStar : Joined(names);

    private static StringValues Joined(IReadOnlyList<string> names) => names.Count == 0 ? StringValues.Empty : string.Join(", ", names);

    private static bool Matches(string pattern, string origin) => pattern.Split('*', 2) switch
    {
        ["", ""] => true,
        [var start, var end] => origin.Length > start.Length + end.Length
            && origin.StartsWith(start, StringComparison.Ordinal) && origin.EndsWith(end, StringComparison.Ordinal),
        _ => pattern == origin,
    };

    private static string WithoutDefaultPort(string origin) => origin.ToLowerInvariant().Split(':') switch
    {
        ["http", var host, "80"] => "http:" + host,
        ["https", var host, "443"] => "https:" + host,
        _ => origin.ToLowerInvariant(),
    };
}
