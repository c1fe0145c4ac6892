using Microsoft.AspNetCore.Http;
using MiniKube.Addons.Metrics.Protections;
using MiniKube.Addons.Metrics.Scraping;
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
            var body = await AnswerAsync(http.Request, http.RequestAborted);
            await body.WriteAsync(http, StatusCodes.Status200OK);
        }
        catch (StatusException e)
        {
            await new ResponseBody([e.ToUtf8Json()]).WriteAsync(http, e.Code);
        }
        catch (HttpRequestException e)
        {
            await new ResponseBody([ApiErrors.ServiceUnavailable(e.Message).ToUtf8Json()])
                .WriteAsync(http, StatusCodes.Status503ServiceUnavailable);
        }
    }

    private async Task<ResponseBody> AnswerAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var path = request.Path.Value ?? "";
        if (path.TrimEnd('/') == Root) return new ResponseBody([Resources]);
        if (!path.StartsWith(Root + "/", StringComparison.Ordinal)) throw ApiErrors.PathNotFound();
        var selection = new ListOptions
        {
            LabelSelector = request.Query["labelSelector"].ToString(),
            FieldSelector = request.Query["fieldSelector"].ToString(),
        };
        if (request.Query["watch"].ToString() is "1" or "true") throw ApiErrors.MethodNotAllowed();
        return path[(Root.Length + 1)..].Split('/') switch
        {
            ["nodes"] => await ListAsync<Node>(usage.Nodes(), null, selection, cancellationToken),
            ["nodes", var name] => ResponseBody.One(nameof(NodeMetrics), Find(usage.Nodes(), "nodes", name).Json),
            ["pods"] => await ListAsync<Pod>(usage.Pods(null), null, selection, cancellationToken),
            ["namespaces", var ns, "pods"] => await ListAsync<Pod>(usage.Pods(ns), ns, selection, cancellationToken),
            ["namespaces", var ns, "pods", var name] => ResponseBody.One(nameof(PodMetrics), Find(usage.Pods(ns), "pods", name).Json),
            _ => throw ApiErrors.PathNotFound(),
        };
    }

    /// <summary>The metrics of the selected objects. The API server evaluates the selectors, so no labels are kept here.</summary>
    private async Task<ResponseBody> ListAsync<T>(IEnumerable<EncodedMetrics> metrics, string? ns, ListOptions selection,
        CancellationToken cancellationToken)
    {
        if (selection is not { LabelSelector.Length: 0, FieldSelector.Length: 0 })
        {
            var selected = await names.ListAsync<T>(ns, selection, cancellationToken);
            metrics = metrics.Where(m => selected.Contains((m.Namespace, m.Name)));
        }

        var sorted = metrics.OrderBy(m => m.Namespace, StringComparer.Ordinal).ThenBy(m => m.Name, StringComparer.Ordinal);
        return ResponseBody.List($"{typeof(T).Name}MetricsList", sorted.Select(m => m.Json));
    }

    private static EncodedMetrics Find(IEnumerable<EncodedMetrics> metrics, string resource, string name) =>
        metrics.FirstOrDefault(m => m.Name == name) ?? throw ApiErrors.NotFound(new GroupResource("metrics.k8s.io", resource), name);
}
