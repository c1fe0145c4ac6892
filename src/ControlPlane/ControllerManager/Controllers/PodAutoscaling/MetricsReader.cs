using System.Text.Json;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Machinery.Api.Types.Metrics;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Formats;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.PodAutoscaling;

/// <summary>A metric cannot be read or used. The message is for the user.</summary>
public sealed class MetricException(string message) : Exception(message)
{
    /// <summary>The message with what Kubernetes puts before it when it sums up all metrics.</summary>
    internal string Chain { get; init; } = message;
}

/// <summary>Reads metrics from the three APIs, which aggregated servers serve.</summary>
public sealed class MetricsReader(KubeClient client)
{
    private static readonly TimeSpan DefaultWindow = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxWindow = TimeSpan.FromDays(10);
    private readonly RawClient _raw = client.Raw.WithShortValues();

    /// <summary>CPU or memory of each pod, or of one container of each.</summary>
    /// <exception cref="MetricException">There are no metrics.</exception>
    public async Task<IReadOnlyDictionary<string, PodMeasure>> ResourceAsync(string ns, string resource, string? container, string selector,
        CancellationToken cancellationToken)
    {
        var path = $"/apis/{NodeMetrics.ApiVersion}/namespaces/{ns}/pods?labelSelector={Uri.EscapeDataString(selector)}";
        var list = ApiJson.Deserialize<MetricsList<PodMetrics>>(await GetAsync(path, "resource metrics API", cancellationToken));
        if (list.Items.Count == 0) throw new MetricException("no metrics returned from resource metrics API");
        var measures = new Dictionary<string, PodMeasure>(StringComparer.Ordinal);
        foreach (var pod in list.Items)
        {
            var containers = pod.Containers.Where(c => container is null || c.Name == container).ToList();
            if (containers.Count == 0 || containers.Any(c => c.Usage?.ContainsKey(resource) != true)) continue;
            // Each container's use is rounded up to a thousandth by itself.
            var used = (long)Math.Min(containers.Sum(c => (decimal)c.Usage![resource].MilliValue), long.MaxValue);
            var window = GoDuration.TryParse(pod.Window ?? "", out var given) && given < MaxWindow ? given : TimeSpan.Zero;
            measures[pod.Metadata?.Name ?? ""] = new PodMeasure(used, pod.Timestamp?.Value ?? default, window);
        }
        return measures;
    }

    /// <summary>A custom metric of each pod.</summary>
    /// <exception cref="MetricException">There are no metrics.</exception>
    public async Task<IReadOnlyDictionary<string, PodMeasure>> PodsAsync(string ns, MetricIdentifier metric, string selector,
        CancellationToken cancellationToken)
    {
        using var list = await CustomAsync($"namespaces/{ns}/pods/*/{Uri.EscapeDataString(metric.Name)}", metric, selector,
            cancellationToken);
        return Items(list, "custom")
            .Select(i => (Name: i.GetProperty("describedObject").GetProperty("name").GetString() ?? "", Value: Read(i)))
            .DistinctBy(i => i.Name).ToDictionary(i => i.Name, i => i.Value, StringComparer.Ordinal);
    }

    /// <summary>A custom metric of one object, in thousandths.</summary>
    /// <param name="resource">The resource of the object, as <c>ingresses.networking.k8s.io</c>.</param>
    /// <exception cref="MetricException">There is no such metric.</exception>
    public async Task<long> ObjectAsync(string ns, string resource, string name, MetricIdentifier metric,
        CancellationToken cancellationToken)
    {
        name = Uri.EscapeDataString(name);
        // An autoscaler can only read the metrics of its own namespace.
        var path = resource == "namespaces" ? $"namespaces/{ns}/metrics" : $"namespaces/{ns}/{resource}/{name}";
        using var list = await CustomAsync($"{path}/{Uri.EscapeDataString(metric.Name)}", metric, null, cancellationToken);
        return Read(Items(list, "custom")[0]).Milli;
    }

    /// <summary>The sum of an external metric, in thousandths.</summary>
    /// <exception cref="MetricException">There is no such metric.</exception>
    public async Task<double> ExternalAsync(string ns, MetricIdentifier metric, CancellationToken cancellationToken)
    {
        var path = $"/apis/external.metrics.k8s.io/v1beta1/namespaces/{ns}/{Uri.EscapeDataString(metric.Name)}"
            + $"?labelSelector={SelectorOf(metric)}";
        using var list = JsonDocument.Parse(await GetAsync(path, "external metrics API", cancellationToken), ApiJson.ReadingDocuments);
        return Items(list, "external").Sum(i => (double)Read(i).Milli);
    }

    private async Task<JsonDocument> CustomAsync(string path, MetricIdentifier metric, string? selector,
        CancellationToken cancellationToken)
    {
        var query = $"?metricLabelSelector={SelectorOf(metric)}"
            + (selector is null ? "" : $"&labelSelector={Uri.EscapeDataString(selector)}");
        // Many adapters are registered only for v1beta1. The fields that are read here are the same, except for the window.
        var answer = await GetAsync($"/apis/custom.metrics.k8s.io/v1beta2/{path}{query}", "custom metrics API", cancellationToken,
            fallback: $"/apis/custom.metrics.k8s.io/v1beta1/{path}{query}");
        return JsonDocument.Parse(answer, ApiJson.ReadingDocuments);
    }

    private static string SelectorOf(MetricIdentifier metric) =>
        metric.Selector is null ? "" : Uri.EscapeDataString(Selector.From(metric.Selector).ToString());

    private async Task<byte[]> GetAsync(string path, string api, CancellationToken cancellationToken, string? fallback = null)
    {
        try
        {
            return (await _raw.SendAsync(HttpMethod.Get, path, default, null, null, cancellationToken)).EnsureSuccess().Body;
        }
        // An adapter's own message, about a metric that it does not have, is passed on.
        catch (StatusException e) when (e.IsNotFound && fallback is not null && !e.Message.Contains(" metric ", StringComparison.Ordinal))
        {
            return await GetAsync(fallback, api, cancellationToken);
        }
        catch (StatusException e)
        {
            throw new MetricException($"unable to fetch metrics from {api}: {e.Message}");
        }
    }

    private static JsonElement[] Items(JsonDocument list, string api) =>
        list.RootElement.TryGetProperty("items", out var items) && items.GetArrayLength() > 0
            ? [.. items.EnumerateArray()]
            : throw new MetricException($"no metrics returned from {api} metrics API");

    private static PodMeasure Read(JsonElement item)
    {
        var window = item.TryGetProperty("windowSeconds", out var seconds) && seconds.TryGetInt32(out var s) && s > 0
            ? TimeSpan.FromSeconds(s)
            : DefaultWindow;
        return new PodMeasure(Quantity.Parse(item.GetProperty("value").GetString() ?? "").MilliValue,
            item.GetProperty("timestamp").GetDateTimeOffset(),
            window);
    }
}
