using System.Collections.Immutable;
using System.Net;
using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Addons.Dns.Records;

/// <summary>A snapshot of all names of the cluster. The answer to a question is a pure function of it.</summary>
/// <param name="Domain">Such as <c>cluster.local</c>.</param>
public sealed record ClusterRecords(string Domain)
{
    /// <summary>How long clients may remember an answer, in seconds: as long as with CoreDNS in a cluster of kubeadm.</summary>
    public const uint Ttl = 30;

    private const string SpecificationVersion = "1.1.0";

    /// <summary>Aliases that lead to other aliases are followed up to here.</summary>
    private const int MaxAliases = 8;

    /// <summary>The size of an A record in a response, in bytes.</summary>
    private const int SmallestRecord = 16;

    private ImmutableDictionary<string, ServiceRecords> Services { get; init; } =
        ImmutableDictionary.Create<string, ServiceRecords>(StringComparer.Ordinal);

    private ImmutableDictionary<string, ImmutableList<DnsRecord>> Pointers { get; init; } =
        ImmutableDictionary.Create<string, ImmutableList<DnsRecord>>(StringComparer.Ordinal);

    /// <summary>The number of Services in each namespace.</summary>
    private ImmutableDictionary<string, int> Namespaces { get; init; } = ImmutableDictionary.Create<string, int>(StringComparer.Ordinal);

    /// <summary>Increases with each change, as secondary servers expect.</summary>
    private uint Serial { get; init; } = 1;

    /// <summary>The domain as metrics name it.</summary>
    public string Zone { get; } = Domain + ".";

    public int Count => Services.Count;

    public bool Has(string service) => Services.ContainsKey(service);

    /// <param name="service"><c>name.namespace</c>.</param>
    /// <param name="records">Null if the Service was deleted.</param>
    public ClusterRecords With(string service, ServiceRecords? records)
    {
        var pointers = Pointers;
        foreach (var old in Services.GetValueOrDefault(service)?.Pointers ?? [])
        {
            var rest = pointers[old.Name].Remove(old);
            pointers = rest.IsEmpty ? pointers.Remove(old.Name) : pointers.SetItem(old.Name, rest);
        }

        foreach (var pointer in records?.Pointers ?? [])
            pointers = pointers.SetItem(pointer.Name, (pointers.GetValueOrDefault(pointer.Name) ?? []).Add(pointer));
        var ns = service[(service.IndexOf('.', StringComparison.Ordinal) + 1)..];
        var count = Namespaces.GetValueOrDefault(ns) + (records is null ? 0 : 1) - (Has(service) ? 1 : 0);
        return this with
        {
            Namespaces = count == 0 ? Namespaces.Remove(ns) : Namespaces.SetItem(ns, count),
            Services = records is null ? Services.Remove(service) : Services.SetItem(service, records),
            Pointers = pointers,
            Serial = Serial + 1,
        };
    }

    /// <summary>Null if the name is not part of the cluster.</summary>
    /// <param name="limit">The maximum response size in bytes. No more records are collected once it is exceeded.</param>
    public Answer? Find(string name, RecordType type, int limit = ushort.MaxValue)
    {
        var maxRecords = (limit / SmallestRecord) + 1;
        if (Pointers.TryGetValue(name, out var pointers))
            return AnswerOf(type is RecordType.PTR or RecordType.ANY ? pointers : [], type, maxRecords);
        if (!IsInDomain(name)) return null;
        return RecordsOf(name, type, maxRecords) switch
        {
            null => Nothing(ResponseCode.NXDomain),
            [{ Type: RecordType.CNAME } alias] when type != RecordType.CNAME => Follow(alias, type, maxRecords),
            var records => AnswerOf(records, type, maxRecords),
        };
    }

    private bool IsInDomain(string name) =>
        name.EndsWith(Domain, StringComparison.Ordinal) && (name.Length == Domain.Length || name[^(Domain.Length + 1)] == '.');

    private Answer Nothing(ResponseCode code) => new(code, []) { Authority = DnsRecord.Authority(Domain, Serial, Ttl) };

    private Answer AnswerOf(IReadOnlyList<DnsRecord> records, RecordType type, int maxRecords)
    {
        IReadOnlyList<DnsRecord> found = [.. records.Where(r => r.Type == type || type == RecordType.ANY).Take(maxRecords)];
        if (found.Count == 0) return Nothing(ResponseCode.NoError);
        var targets = type == RecordType.SRV && found.Count < maxRecords ? found.Select(r => r.Target).OfType<string>().Distinct() : [];
        var addresses = targets.SelectMany(t => RecordsOf(t) ?? []).Where(r => r.Type is RecordType.A or RecordType.AAAA);
        return new Answer(ResponseCode.NoError, found) { Additional = [.. addresses.Take(maxRecords)] };
    }

    private Answer Follow(DnsRecord alias, RecordType type, int maxRecords)
    {
        List<DnsRecord> chain = [alias];
        while (true)
        {
            var offset = 0;
            WireName.TryRead(chain[^1].Data, ref offset, out var target);
            if (!IsInDomain(target!)) return new Answer(ResponseCode.NoError, chain) { ExternalTarget = target };
            var records = RecordsOf(target!, type, maxRecords) ?? [];
            if (records is not [{ Type: RecordType.CNAME }])
                return new Answer(ResponseCode.NoError, [.. chain, .. records.Where(r => r.Type == type).Take(maxRecords)]);
            if (chain.Count == MaxAliases) return new Answer(ResponseCode.ServFail, []);
            chain.Add(records[0]);
        }
    }

    /// <summary>Empty if there are only names below this one, and null if it does not exist.</summary>
    private IReadOnlyList<DnsRecord>? RecordsOf(string name, RecordType type = RecordType.A, int maxRecords = int.MaxValue)
    {
        if (name.Length == Domain.Length)
            return [DnsRecord.Authority(Domain, Serial, Ttl), DnsRecord.NameServer(Domain, $"ns.dns.{Domain}")];
        var labels = name[..^(Domain.Length + 1)].Split('.');
        return labels switch
        {
            ["dns-version"] => [DnsRecord.Text(name, SpecificationVersion)],
            ["dns"] or ["svc"] or ["pod"] or [_, "pod"] => [],
            ["ns", "dns"] => NameServers(name),
            [var address, _, "pod"] => PodRecords(name, address),
            [var ns, "svc"] => Namespaces.ContainsKey(ns) ? [] : null,
            [.., var service, var ns, "svc"] => Services.GetValueOrDefault($"{service}.{ns}")?.Find(name, type, maxRecords),
            _ => null,
        };
    }

    private IReadOnlyList<DnsRecord> NameServers(string name) =>
    [
        .. (RecordsOf($"kube-dns.kube-system.svc.{Domain}") ?? [])
            .Where(r => r.Type is RecordType.A or RecordType.AAAA)
            .Select(r => r with { Name = name }),
    ];

    /// <summary>Any address has a name like <c>10-244-1-7.default.pod</c>. The specification requires this for old clients.</summary>
    private static IReadOnlyList<DnsRecord>? PodRecords(string name, string label)
    {
        var text = label.Count(c => c == '-') == 3 && !label.Contains("--", StringComparison.Ordinal)
            ? label.Replace('-', '.')
            : label.Replace('-', ':');
        return IPAddress.TryParse(text, out var address)
            ? [DnsRecord.Address(name, address), DnsRecord.Service(name, 0, 100, name)]
            : null;
    }
}
