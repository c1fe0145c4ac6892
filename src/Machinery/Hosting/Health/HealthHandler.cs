using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace MiniKube.Machinery.Hosting.Health;

/// <summary>
/// Answers <c>/livez</c>, <c>/readyz</c>, <c>/healthz</c>, <c>/livez/NAME</c>, with <c>?verbose</c> and <c>?exclude=NAME</c>.
/// </summary>
public static class HealthHandler
{
    public static bool Handles(HttpRequest request) => TryEndpoint(request.Path.Value ?? "", out _, out _);

    /// <summary>False if the path is not a health endpoint; nothing was written then.</summary>
    /// <param name="send">Sends the body, for a server that has its own deadline for that.</param>
    public static async Task<bool> TryHandleAsync(HttpContext http, HealthChecks checks,
        Func<HttpContext, ReadOnlyMemory<byte>, ValueTask>? send = null)
    {
        if (!TryEndpoint(http.Request.Path.Value ?? "", out var endpoint, out var name)) return false;
        var query = http.Request.Query;
        var report = name.Length > 0
            ? await checks.ReportOneAsync(endpoint, name, http.RequestAborted)
            : await checks.ReportAsync(endpoint, query.ContainsKey("verbose"), Excluded(query["exclude"]), http.RequestAborted);
        SetHeaders(http, report);
        var text = report?.Text ?? "404 page not found\n";
        if (send is null) await http.Response.WriteAsync(text, http.RequestAborted);
        else await send(http, Encoding.UTF8.GetBytes(text));
        return true;
    }

    private static void SetHeaders(HttpContext http, HealthReport? report)
    {
        http.Response.StatusCode = report switch { null => 404, { Healthy: true } => 200, _ => 500 };
        http.Response.ContentType = "text/plain; charset=utf-8";
        http.Response.Headers.XContentTypeOptions = "nosniff";
        http.Response.Headers.CacheControl = "no-cache, private";
    }

    private static bool TryEndpoint(string path, out HealthEndpoints endpoint, out string name)
    {
        foreach (var candidate in (ReadOnlySpan<HealthEndpoints>)[HealthEndpoints.Livez, HealthEndpoints.Readyz, HealthEndpoints.Healthz])
        {
            var root = "/" + candidate.ToString().ToLowerInvariant();
            if (path != root && !path.StartsWith(root + "/", StringComparison.Ordinal)) continue;
            endpoint = candidate;
            name = path[root.Length..].Trim('/');
            return true;
        }

        (endpoint, name) = (default, "");
        return false;
    }

    private static string[] Excluded(StringValues values) =>
        [.. values.OfType<string>().SelectMany(v => v.Split(',', StringSplitOptions.RemoveEmptyEntries))];
}
