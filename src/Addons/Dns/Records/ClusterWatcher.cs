using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Client.Informers;
using EndpointPort = MiniKube.Machinery.Api.Types.Discovery.EndpointPort;

namespace MiniKube.Addons.Dns.Records;

/// <summary>
/// Keeps the snapshot of the cluster's names up to date. It stays as it is while the API server cannot be reached.
/// </summary>
public sealed class ClusterWatcher
{
    private const string ByService = "service";
    private readonly Lock _gate = new();
    private readonly SharedInformer<Service> _services;
    private readonly SharedInformer<EndpointSlice> _slices;
    private ClusterRecords _records;

    public ClusterWatcher(InformerFactory informers, string domain)
    {
        _records = new ClusterRecords(domain);
        _services = informers.For<Service, Service>(Kept);
        _slices = informers.For<EndpointSlice, EndpointSlice>(Kept);
        _slices.AddIndex(ByService, s => ServiceOf(s) is { } service ? [service] : []);
        _services.AddHandler(s => Update(s.Key), (_, s) => Update(s.Key), s => Update(s.Key));
        _slices.AddHandler(s => Update(ServiceOf(s)), SliceChanged, s => Update(ServiceOf(s)));
    }

    public ClusterRecords Records => Volatile.Read(ref _records);

    public bool HasSynced => _services.HasSynced && _slices.HasSynced;

    public Task WaitForSyncAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(_services.WaitForSyncAsync(cancellationToken), _slices.WaitForSyncAsync(cancellationToken));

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
        Ports = slice.Ports?.Select(Kept).ToList(),
        Endpoints = slice.Endpoints?
            .Select(e => new Endpoint { Addresses = e.Addresses, Hostname = e.Hostname, Conditions = e.Conditions }).ToList(),
    };

    /// <summary>A Service can have a slice for each pod, and each slice repeats its ports.</summary>
    private static EndpointPort Kept(EndpointPort port) => SharedValues.Of(
        new EndpointPort { Name = SharedValues.Of(port.Name), Protocol = SharedValues.Of(port.Protocol), Port = port.Port });

    private static string? ServiceOf(EndpointSlice slice) =>
        slice.Labels.GetValueOrDefault(WellKnownLabels.ServiceName) is { Length: > 0 } name ? $"{slice.Namespace}/{name}" : null;

    private void SliceChanged(EndpointSlice old, EndpointSlice now)
    {
        Update(ServiceOf(now));
        if (ServiceOf(old) != ServiceOf(now)) Update(ServiceOf(old));
    }

    private void Update(string? key)
    {
        if (key is null) return;
        lock (_gate)
        {
            var service = _services.Lister.Get(key);
            var name = string.Join('.', key.Split('/').Reverse());
            var records = service is null ? null : ServiceRecords.Of(service, _slices.Lister.ByIndex(ByService, key), _records.Domain);
            if (service is not null || _records.Has(name)) Volatile.Write(ref _records, _records.With(name, records));
        }
    }
}
