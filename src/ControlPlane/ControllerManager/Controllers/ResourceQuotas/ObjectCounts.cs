using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Discovery;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.ResourceQuotas;

/// <summary>Counts objects by resource and namespace. A resource is watched from the first time that it is asked for.</summary>
/// <param name="changed">The count of some resource in a namespace has changed. Called on the loop of a watch.</param>
/// <param name="recount">Requests a recount of all quotas after this delay.</param>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore without a wait handle holds nothing.")]
internal sealed class ObjectCounts(KubeClient client, IMonitorGuard guard, Action<CountChange> changed, Action<TimeSpan> recount,
    TimeProvider time, ILogger log)
{
    /// <summary>A resource that cannot be counted may be removed, or return, without an event.</summary>
    public static readonly TimeSpan CountAgain = TimeSpan.FromMinutes(1);

    private readonly ApiDiscovery _discovery = new(client);
    private readonly ConcurrentDictionary<string, CountedResource> _resources = new(StringComparer.Ordinal);
    private readonly Channel<string> _unserved = Channel.CreateUnbounded<string>();
    private readonly SemaphoreSlim _starting = new(1);

    /// <summary>Ends the watches on resources that are no longer served, and all watches when the controller is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var name in _unserved.Reader.ReadAllAsync(cancellationToken))
            {
                await StopAsync(name);
                recount(CountAgain); // the resource may return
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            foreach (var name in _resources.Keys) await StopAsync(name);
        }
    }

    /// <summary>Safe for concurrent use.</summary>
    /// <param name="resource">As <c>deployments.apps</c>. One that is not served has no objects.</param>
    /// <returns>Null if the objects cannot be listed, or if their group is unavailable.</returns>
    /// <exception cref="StatusException">The server refused to say what it serves.</exception>
    public async Task<int?> CountAsync(string resource, string ns, CancellationToken cancellationToken)
    {
        var (counted, isUnavailable) = await FindAsync(resource, cancellationToken);
        return counted is not null ? await counted.CountInAsync(ns, cancellationToken) : isUnavailable ? null : 0;
    }

    private async Task StopAsync(string name)
    {
        if (_resources.TryRemove(name, out var resource)) await resource.StopAsync();
    }

    private async Task<Lookup> FindAsync(string name, CancellationToken cancellationToken)
    {
        if (_resources.TryGetValue(name, out var known)) return new(known);
        await _starting.WaitAsync(cancellationToken);
        try
        {
            return await StartOnceAsync(name, cancellationToken);
        }
        finally
        {
            _starting.Release();
        }
    }

    private async Task<Lookup> StartOnceAsync(string name, CancellationToken cancellationToken)
    {
        if (_resources.TryGetValue(name, out var known)) return new(known);
        var served = await _discovery.ReadAsync(cancellationToken);
        // With a dot in its plural, an aggregated resource could have the same name as a resource of another group.
        var resource = served.Preferred.FirstOrDefault(r =>
            r.GroupResource.ToString() == name && !r.Plural.Contains('.', StringComparison.Ordinal) && r.Can("list", "watch"));
        var group = name.Split('.', 2).ElementAtOrDefault(1);
        if (resource is null) return new(null, IsUnavailable: served.Failed.Any(version => version.Split('/')[0] == group));
        await guard.RefreshAsync(client, cancellationToken);
        return new(_resources[name] = new CountedResource(client, resource, guard.LimitsOf(resource.Group), changed,
            () => recount(TimeSpan.Zero), () => _unserved.Writer.TryWrite(name), time, log, cancellationToken));
    }

    /// <param name="Counted">Null if the resource is not in discovery.</param>
    private sealed record Lookup(CountedResource? Counted, bool IsUnavailable = false);
}
