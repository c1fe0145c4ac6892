using Microsoft.AspNetCore.Http;
using MiniKube.Addons.Metrics.Scraping;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Metrics;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Addons.Metrics.Serving;

/// <summary>Answers <c>/apis/metrics.k8s.io/v1beta1</c>.</summary>
internal sealed class MetricsApi(UsageStore usage, ObjectNames names, FrontProxyTrust trust)
{
    public const string Root = "/apis/" + NodeMetrics.ApiVersion;

    private static readonly byte[] Resources =
        """
        {"kind":"APIResourceList","apiVersion":"v1","groupVersion":"metrics.k8s.io/v1beta1","resources":[
        {"name":"nodes","singularName":"","namespaced":false,"kind":"NodeMetrics","verbs":["get","list"]},
        {"name":"pods","singularName":"","namespaced":true,"kind":"PodMetrics","verbs":["get","list"]}]}
        """u8.ToArray();

    public async Task HandleAsync(HttpContext http)
    {
        try
        {
            if (!trust.Allows(http.Connection.ClientCertificate)) throw ApiErrors.Unauthorized();
            if (!HttpMethods.IsGet(http.Request.Method)) throw ApiErrors.MethodNotAllowed();
            await WriteAsync(http, StatusCodes.Status200OK, await AnswerAsync(http.Request, http.RequestAborted));
        }
        catch (StatusException e)
        {
            await WriteAsync(http, e.Code, e.ToUtf8Json());
        }
        catch (HttpRequestException e)
        {
            await WriteAsync(http, StatusCodes.Status503ServiceUnavailable, ApiErrors.ServiceUnavailable(e.Message).ToUtf8Json());
        }
    }

    private async Task<byte[]> AnswerAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var path = request.Path.Value ?? "";
        if (path.TrimEnd('/') == Root) return Resources;
        if (!path.StartsWith(Root + "/", StringComparison.Ordinal)) throw ApiErrors.PathNotFound();
        var selection = new ListOptions
        {
            LabelSelector = request.Query["labelSelector"].ToString(),
            FieldSelector = request.Query["fieldSelector"].ToString(),
        };
        if (request.Query["watch"].ToString() is "1" or "true") throw ApiErrors.MethodNotAllowed();
        return path[(Root.Length + 1)..].Split('/') switch
        {
            ["nodes"] => List("NodeMetricsList", await SelectAsync<Node, NodeMetrics>(usage.Nodes(), m => m.Metadata!, null, selection,
                cancellationToken)),
            ["nodes", var name] => One("nodes", name, usage.Nodes().FirstOrDefault(n => n.Metadata!.Name == name)),
            ["pods"] => await PodsAsync(null, selection, cancellationToken),
            ["namespaces", var ns, "pods"] => await PodsAsync(ns, selection, cancellationToken),
            ["namespaces", var ns, "pods", var name] => One("pods", name,
                usage.Pods().FirstOrDefault(p => p.Metadata!.Name == name && p.Metadata.Namespace == ns)),
            _ => throw ApiErrors.PathNotFound(),
        };
    }

    private async Task<byte[]> PodsAsync(string? ns, ListOptions selection, CancellationToken cancellationToken)
    {
        IReadOnlyList<PodMetrics> pods = [.. usage.Pods().Where(p => ns is null || p.Metadata!.Namespace == ns)];
        return List("PodMetricsList", await SelectAsync<Pod, PodMetrics>(pods, m => m.Metadata!, ns, selection, cancellationToken));
    }

    /// <summary>The metrics of the selected objects. The API server knows the labels, so that none are kept here.</summary>
    private async Task<IReadOnlyList<TMetrics>> SelectAsync<TObject, TMetrics>(
        IReadOnlyList<TMetrics> all, Func<TMetrics, ObjectMeta> metadata,
        string? ns, ListOptions selection, CancellationToken cancellationToken)
    {
        if (selection is { LabelSelector.Length: 0, FieldSelector.Length: 0 }) return all;
        var selected = await names.ListAsync<TObject>(ns, selection, cancellationToken);
        return [.. all.Where(m => selected.Contains((metadata(m).Namespace ?? "", metadata(m).Name ?? "")))];
    }

    private static byte[] List<T>(string kind, IReadOnlyList<T> items) =>
        ApiJson.Serialize(
            new MetricsList<T> { Kind = kind, ApiVersion = NodeMetrics.ApiVersion, Metadata = new ListMeta(), Items = items });

    private static byte[] One<T>(string resource, string name, T? metrics)
        where T : class
    {
        if (metrics is null) throw ApiErrors.NotFound(new GroupResource("metrics.k8s.io", resource), name);
        var document = ApiJson.ToDocument(metrics);
        document["kind"] = typeof(T).Name;
        document["apiVersion"] = NodeMetrics.ApiVersion;
        return System.Text.Encoding.UTF8.GetBytes(document.ToJsonString());
    }

    private static async Task WriteAsync(HttpContext http, int code, byte[] body)
    {
        http.Response.StatusCode = code;
        http.Response.ContentType = "application/json";
        http.Response.ContentLength = body.Length;
        await http.Response.Body.WriteAsync(body, http.RequestAborted);
    }
}
