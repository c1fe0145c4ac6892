using Microsoft.Extensions.Logging;
using MiniKube.Addons.Metrics.Configuration;
using MiniKube.Addons.Metrics.Logging;
using MiniKube.Addons.Metrics.Protections;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Addons.Metrics.Scraping;

/// <summary>Reads the metrics of all kubelets: often while somebody uses them, rarely otherwise.</summary>
internal sealed class ScrapeLoop(KubeClient client, UsageStore store, MetricsOptions options, TimeProvider time, ILogger log)
    : IAsyncDisposable
{
    private const int Concurrent = 10;

    /// <summary>After the first sample. A rate needs two.</summary>
    private static readonly TimeSpan SecondSample = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, KubeletReader> _kubelets = new(StringComparer.Ordinal);
    private readonly ObjectNames _names = new(client);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await ScrapeAsync(cancellationToken);
            }
            catch (Exception e) when (IsTemporary(e, cancellationToken))
            {
                log.ServerFailed(e.Message);
            }

            if (!store.HasUsage) await Task.Delay(SecondSample, time, cancellationToken);
            else if (store.IsInUse) await Task.Delay(options.Resolution, time, cancellationToken);
            else await store.WaitForUseAsync(options.IdleResolution, cancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var kubelet in _kubelets.Values) await kubelet.DisposeAsync();
    }

    private async Task ScrapeAsync(CancellationToken cancellationToken)
    {
        var nodes = await client.Resource<Node>().ListAsync(null, new ListOptions { ResourceVersion = "0" }, cancellationToken);
        var names = nodes.Items.Select(n => n.Name).ToHashSet(StringComparer.Ordinal);
        store.KeepOnly(names);
        foreach (var gone in _kubelets.Keys.Where(n => !names.Contains(n)).ToList()) await ForgetAsync(gone);
        List<(string Node, KubeletReader Kubelet)> readers = [];
        foreach (var node in nodes.Items)
        {
            if (KubeletReader.AddressOf(node) is not { } address) continue;
            if (_kubelets.TryGetValue(node.Name, out var known) && known.Address != address) await ForgetAsync(node.Name);
            if (!_kubelets.TryGetValue(node.Name, out var kubelet))
                _kubelets[node.Name] = kubelet = new KubeletReader(client, options.KubeletTokenFile, node.Name, address, time);
            readers.Add((node.Name, kubelet));
        }

        var parallel = new ParallelOptions { MaxDegreeOfParallelism = Concurrent, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(readers, parallel, async (r, stop) => await ScrapeAsync(r.Node, r.Kubelet, stop));
    }

    private async Task ScrapeAsync(string node, KubeletReader kubelet, CancellationToken cancellationToken)
    {
        try
        {
            var pods = await _names.ListAsync<Pod>(null, new ListOptions { FieldSelector = $"spec.nodeName={node}" }, cancellationToken);
            store.Add(node, await kubelet.ReadAsync(pods, cancellationToken));
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            // Whatever a node reports or responds, it must not end the loop.
            store.Miss(node);
            log.ScrapeFailed(node, e.Message);
        }
    }

    private async ValueTask ForgetAsync(string node)
    {
        if (_kubelets.Remove(node, out var kubelet)) await kubelet.DisposeAsync();
    }

    private static bool IsTemporary(Exception error, CancellationToken cancellationToken) =>
        error is HttpRequestException or IOException or StatusException or InvalidDataException
            || (error is OperationCanceledException && !cancellationToken.IsCancellationRequested);
}
