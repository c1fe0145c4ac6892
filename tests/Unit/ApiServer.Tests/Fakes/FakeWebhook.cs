using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ApiServer.Tests.Fakes;

/// <summary>A webhook with real TLS: the Service <c>hook</c> in <c>default</c>, with this process as its endpoint.</summary>
internal sealed class FakeWebhook : IAsyncDisposable
{
    private readonly ConcurrentQueue<JsonObject> _requests = new();
    private LoopbackServer _server = null!;

    /// <summary>The members <c>request</c> of all reviews so far.</summary>
    public IReadOnlyList<JsonObject> Requests => [.. _requests];

    /// <summary>The clientConfig.</summary>
    public string Client { get; private set; } = "";

    public Uri Address => _server.Address;

    /// <param name="answer">Gets the path and the request, and returns the <c>response</c> without its uid.</param>
    public static Task<FakeWebhook> StartAsync(InMemoryObjects objects, Func<string, JsonObject, JsonObject> answer) =>
        StartAsync(objects, async (http, review) =>
        {
            var response = answer(http.Request.Path, review["request"]!.AsObject());
            response["uid"] = review["request"]!["uid"]!.DeepClone();
            var result = new JsonObject
            {
                ["kind"] = review["kind"]!.DeepClone(),
                ["apiVersion"] = review["apiVersion"]!.DeepClone(),
                ["response"] = response,
            };
            await http.Response.WriteAsync(result.ToJsonString());
        });

    public static async Task<FakeWebhook> StartAsync(InMemoryObjects objects, Func<HttpContext, JsonObject, Task> handler)
    {
        using var authority = CertificateAuthority.Create("webhooks");
        var certificate = authority.Issue(
            new CertificateSpec { CommonName = "hook", DnsNames = ["hook.default.svc"], Usage = CertificateUsage.Server }).ToX509();
        var hook = new FakeWebhook();
        hook._server = await LoopbackServer.StartAsync(
            async http =>
            {
                var review = (await JsonNode.ParseAsync(http.Request.Body))!.AsObject();
                hook._requests.Enqueue(review["request"]!.DeepClone().AsObject());
                await handler(http, review);
            },
            certificate);
        var bundle = Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes(authority.Certificate.ExportCertificatePem()));
        hook.Client = $$$"""{"caBundle":"{{{bundle}}}","service":{"namespace":"default","name":"hook","path":"/PATH","port":443}}""";
        objects.With("", "services", """{"metadata":{"name":"hook","namespace":"default"},"spec":{"ports":[{"port":443}]}}""");
        SetEndpoint(objects, hook.Address.Port);
        return hook;
    }

    /// <summary>Makes the Service lead to this port on loopback.</summary>
    public static void SetEndpoint(InMemoryObjects objects, int port) => objects.With("discovery.k8s.io", "endpointslices", $$$"""
        {"metadata":{"name":"hook-1","namespace":"default","labels":{"kubernetes.io/service-name":"hook"}},"addressType":"IPv4",
         "endpoints":[{"addresses":["127.0.0.1"]}],"ports":[{"port":{{{port}}}}]}
        """);

    /// <summary>Clients that may call this process.</summary>
    public static WebhookClients Clients(InMemoryObjects objects, TimeProvider? time = null) =>
        new(objects, time ?? TimeProvider.System, _ => true);

    public ValueTask DisposeAsync() => _server.DisposeAsync();
}
