using System.Net;
using MiniKube.Addons.Dns.Wire;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using EndpointPort = MiniKube.Machinery.Api.Types.Discovery.EndpointPort;

namespace MiniKube.Addons.Dns.Records;

/// <summary>All records of a Service, as CoreDNS answers them. Immutable.</summary>
public sealed class ServiceRecords
{
    internal static readonly Comparer<EndpointPort> PortOrder = Comparer<EndpointPort>.Create((a, b) =>
        CompareProtocols(a, b) is var order and not 0 ? order : string.CompareOrdinal(a.Name, b.Name));

    private readonly Dictionary<string, List<DnsRecord>> _names = new(StringComparer.Ordinal);
    private readonly List<DnsRecord> _pointers = [];

    /// <summary>Each port has an SRV record for each host. There can be millions, so they are created when they are asked for.</summary>
    private readonly List<(EndpointPort[] Ports, IReadOnlyList<string> Hosts)> _ports = [];

    /// <summary>The same for the endpoints. A headless Service has them in both lists.</summary>
    private readonly List<(EndpointPort[] Ports, IReadOnlyList<string> Hosts)> _endpointPorts = [];
    private readonly string _name;

    private ServiceRecords(string name) => _name = name;

    /// <summary>The records that lead from an address back to its name.</summary>
    public IReadOnlyList<DnsRecord> Pointers => _pointers;

    /// <param name="slices">The EndpointSlices of the Service, with their ports in <see cref="PortOrder"/>.</param>
    public static ServiceRecords Of(Service service, IEnumerable<EndpointSlice> slices, string domain)
    {
        var records = new ServiceRecords($"{service.Name}.{service.Namespace}.svc.{domain}");
        var spec = service.Spec ?? new ServiceSpec();
        if (spec.Type == "ExternalName")
        {
            records.AddAlias(spec.ExternalName ?? "");
            return records;
        }

        var isHeadless = spec.ClusterIP == "None";
        if (!isHeadless) records.AddClusterAddresses(spec);
        records.AddEndpoints([.. slices.Where(s => s.AddressType is "IPv4" or "IPv6")], isHeadless);
        return records;
    }

    /// <summary>The records of a name; empty if there are only names below it, and null if it does not exist.</summary>
    /// <param name="maxRecords">The maximum number of SRV records to create.</param>
    public IReadOnlyList<DnsRecord>? Find(string name, RecordType type = RecordType.A, int maxRecords = int.MaxValue) =>
        _names.GetValueOrDefault(name) switch
        {
            null when type is RecordType.A or RecordType.AAAA => AddressesOfPort(name, maxRecords),
            null => FindPort(name, maxRecords),
            not [{ Type: RecordType.CNAME }] when type == RecordType.SRV => AllPortsOf(name, maxRecords),
            var records => records,
        };

    /// <summary>An address is not a name, so it cannot be the target of an alias. Neither can a name that does not fit into a message, which
    /// the API server accepts.</summary>
    private void AddAlias(string target)
    {
        target = target.TrimEnd('.').ToLowerInvariant();
        if (target.Length == 0 || IPAddress.TryParse(target, out _)) return;
        try
        {
            Add(DnsRecord.Alias(_name, target));
        }
        catch (FormatException)
        {
            // A label has more than 63 characters.
        }
    }

    private void AddClusterAddresses(ServiceSpec spec)
    {
        foreach (var text in spec.ClusterIPs ?? [spec.ClusterIP ?? ""])
        {
            if (!IPAddress.TryParse(text, out var address)) continue;
            Add(DnsRecord.Address(_name, address));
            _pointers.Add(DnsRecord.Pointer(ReverseName.Of(address), _name));
        }

        if (_names.Count == 0) return;
        var ports = (spec.Ports ?? []).Select(p => new EndpointPort { Name = p.Name, Protocol = p.Protocol, Port = p.Port });
        _ports.Add(([.. ports.Order(PortOrder)], [.. _pointers.Select(_ => _name)]));
    }

    private void AddEndpoints(IReadOnlyList<EndpointSlice> slices, bool isHeadless)
    {
        var ready = slices.SelectMany(s => (s.Endpoints ?? []).Where(e => e.Conditions?.Ready != false)
            .SelectMany(e => e.Addresses.Select(a => (Slice: s, Host: HostOf(e, a), Address: IPAddress.Parse(a))))).ToList();
        HashSet<(string, IPAddress)> known = [];
        foreach (var (_, host, address) in ready)
        {
            if (!known.Add((host, address))) continue;
            Add(DnsRecord.Address(host, address));
            _pointers.Add(DnsRecord.Pointer(ReverseName.Of(address), host));
            if (isHeadless && known.Add((_name, address))) Add(DnsRecord.Address(_name, address));
        }

        foreach (var hosts in ready.GroupBy(e => e.Slice.Ports ?? [], e => e.Host))
            _endpointPorts.Add((hosts.Key as EndpointPort[] ?? [.. hosts.Key], [.. hosts]));
        if (isHeadless) _ports.AddRange(_endpointPorts);
    }

    /// <summary>An endpoint without a host name is named after its address.</summary>
    private string HostOf(Endpoint endpoint, string address) =>
        $"{(endpoint.Hostname is { Length: > 0 } name ? name : address.Replace('.', '-').Replace(':', '-'))}.{_name}";

    /// <summary>The name of a Service or of an endpoint has an SRV record for each port, also for one without a name. Clustered programs,
    /// such as Galera, find their peers with them.</summary>
    private List<DnsRecord> AllPortsOf(string name, int maxRecords)
    {
        var groups = name == _name
            ? _ports
            : [.. _endpointPorts.Select(group => group with { Hosts = [.. group.Hosts.Where(host => host == name)] })];
        var targets =
            from known in groups
            from host in known.Hosts
            from port in known.Ports
            where port.Port is not null
            select (port.Port!.Value, host);
        var count = groups.Sum(known => (long)Math.Max(1, known.Ports.Length) * known.Hosts.Count);
        return Services(name, targets, count, maxRecords);
    }

    /// <param name="count">How many targets there are, with repetitions. They share a weight of 100.</param>
    private static List<DnsRecord> Services(string name, IEnumerable<(int Port, string Host)> targets, long count, int maxRecords)
    {
        var weight = (int)Math.Max(1, 100 / Math.Max(1, count));
        return [.. targets.Distinct().Take(maxRecords).Select(target => DnsRecord.Service(name, target.Port, weight, target.Host))];
    }

    /// <summary>The records of <c>_port._protocol.service</c>. The name <c>_protocol.service</c> exists too, without records.</summary>
    private List<DnsRecord>? FindPort(string name, int maxRecords)
    {
        if (!name.EndsWith($".{_name}", StringComparison.Ordinal)) return null;
        var labels = name[..^(_name.Length + 1)].Split('.');
        if (labels.Length > 2 || !labels.All(l => l.StartsWith('_'))) return null;
        // "!" sorts after unnamed ports and before all named ones.
        var wanted = new EndpointPort { Protocol = labels[^1][1..], Name = labels.Length == 1 ? "!" : labels[0][1..] };
        var ports =
            from known in _ports
            let port = FirstAtOrAfter(known.Ports, wanted)
            where !string.IsNullOrEmpty(port?.Name) && CompareProtocols(port, wanted) == 0
            select (port.Name, Number: port.Port ?? 0, known.Hosts);
        if (labels.Length == 1) return ports.Any() ? [] : null;
        var named = ports.Where(p => p.Name == wanted.Name).ToList();
        var targets = named.SelectMany(p => p.Hosts.Select(host => (p.Number, host)));
        var records = Services(name, targets, named.Sum(p => p.Hosts.Count), maxRecords);
        return records.Count > 0 ? records : null;
    }

    /// <summary>As in CoreDNS, the name of a port also has the addresses of its targets.</summary>
    private List<DnsRecord>? AddressesOfPort(string name, int maxRecords) => FindPort(name, maxRecords)?
        .Select(service => service.Target).Distinct().SelectMany(host => _names[host!]).Select(a => a with { Name = name })
        .DistinctBy(address => new IPAddress(address.Data)).ToList();

    private static EndpointPort? FirstAtOrAfter(EndpointPort[] sorted, EndpointPort wanted)
    {
        var index = Array.BinarySearch(sorted, wanted, PortOrder);
        return sorted.ElementAtOrDefault(index < 0 ? ~index : index);
    }

    private static int CompareProtocols(EndpointPort a, EndpointPort b) =>
        StringComparer.OrdinalIgnoreCase.Compare(a.Protocol ?? "TCP", b.Protocol ?? "TCP");

    private void Add(DnsRecord record)
    {
        if (!_names.TryGetValue(record.Name, out var records)) _names.Add(record.Name, records = []);
        records.Add(record);
    }
}
