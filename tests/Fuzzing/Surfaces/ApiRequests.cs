using System.Globalization;
using System.Runtime.ExceptionServices;
using System.Security.Cryptography;
using System.Text;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Fuzzing.Tests.Engine;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Store.Tests;

namespace MiniKube.Fuzzing.Tests.Surfaces;

/// <summary>
/// Whole requests to the API server, by an administrator: the real pipeline in this process, over a store in memory, without TLS and
/// network. An input is a request as HTTP/1.1 writes it. An exception that the server does not expect is a finding, and so is a
/// status of 500 or more.
/// </summary>
internal sealed class ApiRequests(ApiPipeline pipeline) : ISurface
{
    private const int BetweenCleaning = 5000;
    private const string Objects = "/api/v1/namespaces/default/";

    /// <summary>These need a node, and their answer is the node's.</summary>
    private static readonly string[] OfNodes = ["/proxy", "/exec", "/attach", "/portforward", "/log"];

    /// <summary>Keeps the exception that ends a request. The response can hide it: by its format, or because it has already begun.
    /// </summary>
    private static readonly Stage Witness = new("witness", async (exchange, next) =>
    {
        try
        {
            await next(exchange);
        }
        catch (Exception e)
        {
            exchange.Http.Features.Set(e);
            throw;
        }
    });

    private int _count;

    public IReadOnlyList<byte[]> Corpus { get; } =
    [
        Request($"GET {Objects}configmaps?limit=1", ""),
        Request($"POST {Objects}pods?dryRun=All", Samples.Pod, "application/yaml"),
        Request("POST /apis/apps/v1/namespaces/default/deployments?fieldValidation=Strict", Samples.Json(Samples.Deployment)),
        Request($"PATCH {Objects}configmaps/kept?fieldManager=fuzz", "{\"data\":{\"a\":\"b\",\"k\":null}}", "application/merge-patch+json"),
        Request($"PATCH {Objects}configmaps/kept",
            "{\"data\":{\"a\":\"b\"},\"metadata\":{\"$deleteFromPrimitiveList/finalizers\":[\"x/y\"]}}",
            "application/strategic-merge-patch+json"),
        Request($"PATCH {Objects}configmaps/kept",
            "[{\"op\":\"add\",\"path\":\"/data/x\",\"value\":\"1\"},{\"op\":\"test\",\"path\":\"/data/x\",\"value\":\"1\"}]",
            "application/json-patch+json"),
        Request($"PATCH {Objects}configmaps/applied?fieldManager=fuzz&force=true",
            "{apiVersion: v1, kind: ConfigMap, metadata: {name: applied}, data: {a: b}}", "application/apply-patch+yaml"),
        Request($"PUT {Objects}configmaps/kept", "{\"metadata\":{\"name\":\"kept\"},\"data\":{\"a\":\"c\"}}"),
        Request($"DELETE {Objects}configmaps/applied",
            "{\"kind\":\"DeleteOptions\",\"apiVersion\":\"v1\",\"gracePeriodSeconds\":0,\"propagationPolicy\":\"Foreground\",\"preconditions\":{\"uid\":\"x\"}}"),
        Request($"DELETE {Objects}configmaps?labelSelector=a%3Db", ""),
        Request($"GET {Objects}pods?watch=true&resourceVersion=0&allowWatchBookmarks=true", ""),
        Request("GET /apis/apps/v1/deployments?fieldSelector=metadata.name%3Dweb", "",
            accept: "application/json;as=Table;v=v1;g=meta.k8s.io,application/json"),
        Request($"POST {Objects}serviceaccounts/default/token", "{\"spec\":{\"audiences\":[\"a\"],\"expirationSeconds\":3600}}"),
        Request("POST /apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
            "{\"spec\":{\"resourceAttributes\":{\"verb\":\"get\",\"resource\":\"pods\"}}}"),
        Request("PUT /apis/apps/v1/namespaces/default/deployments/web/scale",
            "{\"apiVersion\":\"autoscaling/v1\",\"kind\":\"Scale\",\"metadata\":{\"name\":\"web\"},\"spec\":{\"replicas\":2}}"),
        Request("GET /openapi/v3/api/v1", ""),
        Request($"POST {Objects}pods?dryRun=All", Samples.Pod, "application/yaml", accept: "application/vnd.kubernetes.protobuf"),
    ];

    public IReadOnlyList<string> Words { get; } =
    [
        .. Samples.Words, "GET ", "POST ", "PUT ", "PATCH ", "DELETE ", "pods", "services", "secrets", "nodes", "namespaces", "/status",
        "/scale", "/binding", "/eviction", "/finalize", "/api/v1/", "/apis/", "?watch=1", "&dryRun=All",
        "content-type: application/yaml\n", "content-type: application/vnd.kubernetes.protobuf\n",
        "accept: application/vnd.kubernetes.protobuf\n", "&projection=network",
        "content-type: application/apply-patch+yaml\n", "accept: application/yaml\n",
        "accept: application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1\n",
        "impersonate-user: ann\n", "impersonate-extra-a%2fb: c\n", "%2f", "%00", "%e2%82",
    ];

    public static Task<ISurface> StartAsync() => StartAsync([]);

    /// <param name="planted">Run before the server's own stages.</param>
    public static async Task<ISurface> StartAsync(params Stage[] planted)
    {
        var store = await LocalStore.StartAsync();
        var users = Path.GetTempFileName();
        await File.WriteAllTextAsync(users, "fuzz,admin,1,system:masters");
        var key = Path.GetTempFileName();
        using (var ecdsa = ECDsa.Create(ECCurve.NamedCurves.nistP256)) await File.WriteAllTextAsync(key, ecdsa.ExportPkcs8PrivateKeyPem());
        var options = new ApiServerOptions
        {
            MultiTenant = true,
            Store = new ControlPlane.ApiServer.Storage.Etcd.StoreOptions { Servers = [store.Address] },
            Authentication = new AuthenticationOptions
            {
                TokenAuthFile = users,
                ServiceAccountSigningKeyFile = key,
                ServiceAccountKeyFiles = [key],
                ServiceAccountIssuers = ["https://kubernetes.default.svc"],
            },
        };
        var storage = new StorageParts(options, TimeProvider.System, NullLoggerFactory.Instance);
        var services = ServerServices.Build(options, storage, new ServerLifetime(), TimeProvider.System, NullLoggerFactory.Instance);
        _ = storage.Caches.RunAsync(CancellationToken.None);
        while (storage.Caches.All.Any(c => !c.IsLoaded)) await Task.Delay(10);
        var surface =
            new ApiRequests(
                RequestParts.Pipeline(options, storage, services, new HealthChecks(), new MetricRegistry(), new(TimeProvider.System),
                    NullLoggerFactory.Instance, new Embedding { Stages = (stages, _) => [Witness, .. planted, .. stages] }));
        await surface.PrepareAsync();
        File.Delete(users);
        File.Delete(key);
        return surface;
    }

    public async ValueTask<string> TakeAsync(byte[] input)
    {
        if (++_count % BetweenCleaning == 0) await PrepareAsync();
        var (code, message, fault) = await SendAsync(input);
        if (fault is not null) ExceptionDispatchInfo.Throw(fault);
        return Refusal.Of(code, message);
    }

    /// <summary>Takes away what accepted requests have left, and puts back what they may have deleted.</summary>
    private async Task PrepareAsync()
    {
        foreach (var resource in new[]
        {
            "api/v1/namespaces/default/configmaps", "api/v1/namespaces/default/pods", "api/v1/namespaces/default/secrets",
            "apis/apps/v1/namespaces/default/deployments",
        })
        {
            await SendAsync(Request($"DELETE /{resource}", "{\"gracePeriodSeconds\":0}"));
        }

        await SendAsync(Request("POST /api/v1/namespaces", "{\"metadata\":{\"name\":\"default\"}}"));
        await SendAsync(Request($"POST {Objects}serviceaccounts", "{\"metadata\":{\"name\":\"default\"}}"));
        await SendAsync(
            Request($"POST {Objects}configmaps", "{\"metadata\":{\"name\":\"kept\",\"finalizers\":[\"x/y\"]},\"data\":{\"k\":\"v\"}}"));
    }

    private async ValueTask<(int Code, string Message, Exception? Fault)> SendAsync(byte[] input)
    {
        using var answer = new MemoryStream();
        var http = new DefaultHttpContext();
        http.Features.Set<IHttpResponseBodyFeature>(new StreamResponseBodyFeature(answer));
        if (!TryRead(input, http.Request) || OfNodes.Any(p => http.Request.Path.Value!.Contains(p, StringComparison.Ordinal)))
            return (0, "not sent", null);
        // A watch goes on until its client has gone.
        using var gone =
            new CancellationTokenSource(http.Request.QueryString.Value!.Contains("atch", StringComparison.Ordinal)
                ? TimeSpan.FromMilliseconds(2)
                : TimeSpan.FromSeconds(30));
        http.RequestAborted = gone.Token;
        await pipeline.InvokeAsync(http);
        return (http.Response.StatusCode,
            http.Response.StatusCode >= 400 ? Message(Encoding.UTF8.GetString(answer.GetBuffer(), 0, (int)answer.Length)) : "",
            FaultOf(http));
    }

    private static Exception? FaultOf(HttpContext http) => http.Features.Get<Exception>() switch
    {
        // As in Kubernetes, some mistakes of the client get a 500 without a reason.
        StatusException e => e.Code < 500 || e.IsUnclassified ? null : e,
        OperationCanceledException when http.RequestAborted.IsCancellationRequested => null,
        var e when e is null or RpcException or BadHttpRequestException =>
            http.Response.StatusCode < 500 ? null : e ?? new InvalidOperationException($"status {http.Response.StatusCode}"),
        var e => e,
    };

    private static string Message(string status)
    {
        var at = status.IndexOf("\"message\":", StringComparison.Ordinal);
        return at < 0 ? status : status[(at + 11)..];
    }

    /// <summary>False for what Kestrel would not let through.</summary>
    private static bool TryRead(byte[] input, HttpRequest request)
    {
        var end = input.AsSpan().IndexOf("\n\n"u8);
        if (end < 0) return false;
        var lines = Encoding.Latin1.GetString(input, 0, end).Split('\n');
        if (lines[0].Split(' ') is not [var method, ['/', ..] target] || method.Length == 0 || method.Any(c => !char.IsAsciiLetter(c))
            || target.Any(c => c is <= ' ' or >= (char)127))
            return false;
        var query = target.IndexOf('?', StringComparison.Ordinal);
        if (target[..(query < 0 ? target.Length : query)].Contains("%00", StringComparison.Ordinal)) return false;
        request.Method = method;
        request.Scheme = "https";
        request.Path = PathString.FromUriComponent(query < 0 ? target : target[..query]);
        request.QueryString = new QueryString(query < 0 ? "" : target[query..]);
        request.Headers.Authorization = "Bearer fuzz";
        foreach (var line in lines.Skip(1))
        {
            var colon = line.IndexOf(':', StringComparison.Ordinal);
            if (colon <= 0 || line[..colon].Any(c => !char.IsAsciiLetterOrDigit(c) && !"-_%.".Contains(c, StringComparison.Ordinal))
                || line.Any(c => c is < ' ' or >= (char)127))
                return false;
            if (!line.StartsWith("authorization", StringComparison.OrdinalIgnoreCase))
                request.Headers.Append(line[..colon], line[(colon + 1)..].Trim());
        }

        request.Body = new MemoryStream(input, end + 2, input.Length - end - 2);
        request.ContentLength = input.Length - end - 2;
        return true;
    }

    private static byte[] Request(string line, string body, string type = "application/json", string accept = "application/json") =>
        Request(line, Encoding.UTF8.GetBytes(body), type, accept);

    private static byte[] Request(string line, byte[] body, string type = "application/json", string accept = "application/json") =>
        [.. Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{line}\naccept: {accept}\ncontent-type: {type}\n\n")),
            .. body];
}
