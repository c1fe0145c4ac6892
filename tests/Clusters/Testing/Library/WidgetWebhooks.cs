using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using MiniKube.Testing;

namespace Outside;

/// <summary>Refuses widgets larger than 10, and converts <c>size</c> of v1 to <c>replicas</c> of v2 and back.</summary>
internal static class WidgetWebhooks
{
    public static async Task<WebApplication> StartAsync(WebhookEndpoint endpoint)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            // On a busy machine, Kestrel would drop the API server as a slow client.
            var (limits, patience) = (kestrel.Limits, TimeSpan.FromMinutes(30));
            (limits.MinRequestBodyDataRate, limits.MinResponseDataRate) = (null, null);
            (limits.KeepAliveTimeout, limits.RequestHeadersTimeout) = (patience, patience);
            kestrel.ConfigureHttpsDefaults(https => https.HandshakeTimeout = patience);
            kestrel.Listen(IPAddress.Loopback, endpoint.Port, listen => listen.UseHttps(endpoint.Certificate));
        });
        var app = builder.Build();
        app.Run(AnswerAsync);
        await app.StartAsync();
        return app;
    }

    private static async Task AnswerAsync(HttpContext http)
    {
        var review = (await JsonNode.ParseAsync(http.Request.Body, cancellationToken: http.RequestAborted))!.AsObject();
        var request = review["request"]!;
        var response = http.Request.Path.Value switch
        {
            "/validate" => Validate(request),
            "/convert" => Convert(request),
            var other => throw new InvalidOperationException($"no webhook at {other}"),
        };
        response["uid"] = request["uid"]!.DeepClone();
        review.Remove("request");
        review["response"] = response;
        http.Response.ContentType = "application/json";
        await http.Response.WriteAsync(review.ToJsonString(), http.RequestAborted);
    }

    private static JsonObject Validate(JsonNode request) => (int)request["object"]!["spec"]!["size"]! <= 10
        ? new() { ["allowed"] = true }
        : new() { ["allowed"] = false, ["status"] = new JsonObject { ["message"] = "the widget is too large" } };

    private static JsonObject Convert(JsonNode request)
    {
        var (version, widgets) = ($"{request["desiredAPIVersion"]}", request["objects"]!.DeepClone().AsArray());
        foreach (var widget in widgets)
        {
            var size = (int)(widget!["spec"]!["size"] ?? widget["spec"]!["replicas"])!;
            widget["apiVersion"] = version;
            widget["spec"] = new JsonObject { [version == "example.com/v1" ? "size" : "replicas"] = size };
        }

        return new() { ["result"] = new JsonObject { ["status"] = "Success" }, ["convertedObjects"] = widgets };
    }
}
