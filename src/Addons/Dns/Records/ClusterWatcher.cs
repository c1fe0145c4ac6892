using Microsoft.Extensions.Logging;
using MiniKube.Addons.Dns.Logging;
using MiniKube.Addons.Dns.Protections;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Limits;
using EndpointPort = MiniKube.Machinery.Api.Types.Discovery.EndpointPort;

namespace MiniKube.Addons.Dns.Records;

/// <summary>
/// Keeps the snapshot of the cluster's names up to date. It stays as it is while the API server cannot be reached.
/// </summary>
public sealed class ClusterWatcher
{
    private const string ByService = "service";

    private static readonly Limit ServiceMemory = new("dns-memory-per-service", 0, "bytes")
    {
        Amount = "an eighth of the heap, or about 15,000 addresses with the default of 170 MiB",
        Rule = "The memory of the DNS server for the EndpointSlices of one Service. Further slices get no records, and a warning is "
            + "logged.",
        InKubernetes = "No limit.",
    };

    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _synced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly BoundedCache<Service> _services;
    private readonly BoundedCache<EndpointSlice> _slices;
    private readonly ILogger _log;
    private readonly long _maxServiceBytes;
    private readonly HashSet<string> _truncated = [];
    private ClusterRecords _records;

    /// <param name="memory">The heap limit in bytes. About a third is reserved for queries and for updates in progress.</param>
    public ClusterWatcher(string domain, long memory, ILogger log)
    {
        (_records, _log, _maxServiceBytes) = (new ClusterRecords(domain), log, memory / 8);
        _services = new(memory / 4, SizeOf, (old, now) => Changed(old?.Key, now?.Key), log);
        _slices = new(memory * 2 / 5, SizeOf, (old, now) => Changed(ServiceOf(old), ServiceOf(now)), log);
        _slices.Objects.AddIndex(ByService, s => ServiceOf(s) is { } service ? [service] : []);
    }

    public ClusterRecords Records => Volatile.Read(ref _records);

    public bool HasSynced => _synced.Task.IsCompleted;

    public Task WaitForSyncAsync(CancellationToken cancellationToken) => _synced.Task.WaitAsync(cancellationToken);

    public Task RunAsync(KubeClient client, TimeProvider time, CancellationToken cancellationToken) => new LoopGroup(time)
        .Add("services", stop => _services.RunAsync(client.Resource<Service>(ObjectReader.Default), Kept, time, stop))
        .Add("endpoint slices", stop => _slices.RunAsync(client.Resource<EndpointSlice>(ObjectReader.Default), Kept, time, stop))
        .AddTask("first records", SyncAsync)
        .RunAsync(cancellationToken);

    /// <summary>Builds the initial records once both lists are complete, to avoid rebuilding them for every slice.</summary>
    private async Task SyncAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(_services.Synced, _slices.Synced).WaitAsync(cancellationToken);
        lock (_gate)
        {
            foreach (var service in _services.Objects.List()) Update(service.Key);
            _synced.SetResult();
        }
    }

    /// <summary>Estimates the size of an object and its records. Names count several times, because records repeat them.</summary>
    private static long SizeOf(Service service) => 1800 + (10 * service.Key.Length) + (3 * (service.Spec?.ExternalName?.Length ?? 0))
        + (service.Spec?.Ports ?? []).Sum(p => 200L + (2 * (p.Name?.Length ?? 0)));

    private static long SizeOf(EndpointSlice slice)
    {
        var address = 1000L + (3 * (ServiceOf(slice)?.Length ?? 0));
        return 1000 + (6 * slice.Key.Length) + (slice.Ports ?? []).Sum(p => 100L + (2 * (p.Name?.Length ?? 0)))
            + (slice.Endpoints ?? []).Sum(e => e.Addresses.Count * (address + (5 * (e.Hostname?.Length ?? 0))));
    }

    /// <summary>The server's memory is limited, and any user can write objects of a megabyte. So it keeps only what records need.</summary>
    private static Service Kept(Service service) => new()
    {
        Metadata = service.Identity,
        Spec = new ServiceSpec
        {
            Type = service.Spec?.Type,
            ExternalName = service.Spec?.ExternalName?.TrimEnd('.'),
            ClusterIP = service.Spec?.ClusterIP,
            ClusterIPs = service.Spec?.ClusterIPs,
            Ports = service.Spec?.ClusterIP == "None" ? null
                : service.Spec?.Ports?.Select(p => new ServicePort { Name = p.Name, Protocol = p.Protocol, Port = p.Port }).ToList(),
        },
    };

    internal static EndpointSlice Kept(EndpointSlice slice) => new()
    {
        Metadata = slice.Identity with { Labels = slice.Labels.Where(l => l.Key == WellKnownLabels.ServiceName).ToDictionary() },
        AddressType = slice.AddressType,
        Ports = slice.Ports?.Select(Kept).Order(ServiceRecords.PortOrder).ToArray(),
        Endpoints = slice.Endpoints?.Where(e => e.Conditions?.Ready != false)
            .Select(e => new Endpoint { Addresses = e.Addresses, Hostname = e.Hostname }).ToList(),
    };

    /// <summary>Ports are shared, because a Service can have one slice per pod, each with the same ports.</summary>
    private static EndpointPort Kept(EndpointPort port) => SharedValues.Of(
        new EndpointPort { Name = SharedValues.Of(port.Name), Protocol = SharedValues.Of(port.Protocol), Port = port.Port });

    private static string? ServiceOf(EndpointSlice? slice) =>
        slice?.Labels.GetValueOrDefault(WellKnownLabels.ServiceName) is { Length: > 0 } name ? $"{slice.Namespace}/{name}" : null;

    private void Changed(string? oldKey, string? newKey)
    {
        lock (_gate)
        {
            if (!HasSynced) return;
            if (newKey is not null) Update(newKey);
            if (oldKey is not null && oldKey != newKey) Update(oldKey);
        }
    }

    /// <summary>The old and new records of a Service are both in memory during an update, so a single Service has a lower limit.</summary>
    internal List<EndpointSlice> LimitSlices(string key, List<EndpointSlice> slices)
    {
        long size = 0;
        var used = slices.OrderBy(s => s.Name, StringComparer.Ordinal).TakeWhile(s => (size += SizeOf(s)) <= _maxServiceBytes).ToList();
        if (used.Count == slices.Count) _truncated.Remove(key);
        else if (_truncated.Add(key)) _log.TooManyEndpoints(key, ServiceMemory.Refuse(""));
        return used;
    }

    private void Update(string key)
    {
        try
        {
            var service = _services.Objects.Get(key);
            var name = string.Join('.', key.Split('/').Reverse());
            var slices = LimitSlices(key, [.. _slices.Objects.ByIndex(ByService, key)]);
            var records = service is null ? null : ServiceRecords.Of(service, slices, _records.Domain);
            if (service is not null || _records.Has(name)) Volatile.Write(ref _records, _records.With(name, records));
        }
        catch (Exception e)
        {
            _log.UpdateFailed(e, key);
        }
    }
}
