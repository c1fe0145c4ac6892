using MiniKube.Addons.Dns.Records;
using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Addons.Dns.Custom;

/// <summary>CoreDNS's <c>hosts</c>: addresses and their names, as in <c>/etc/hosts</c>.</summary>
/// <param name="Fallthrough">Where unknown names are passed on. Elsewhere they fail.</param>
internal sealed record HostsRule(Zones Zones, ILookup<string, DnsRecord> Records, Zones Fallthrough, uint Ttl)
{
    /// <summary>Where k3s mounts the ConfigMap.</summary>
    public const string Folder = "/etc/coredns/custom/";

    /// <param name="files">The data of the ConfigMap.</param>
    public static HostsRule Parse(Directive line, IReadOnlyDictionary<string, string> files)
    {
        var (fallthrough, ttl, hasReverse) = (Zones.None, ClusterRecords.Ttl, true);
        List<DnsRecord> records = [];
        foreach (var entry in LinesOfFile(line, files).Concat(line.Block))
        {
            if (entry.Words is ["fallthrough", .. var zones]) fallthrough = entry.ZonesOf(zones);
            else if (entry.Words is ["ttl", var seconds]) ttl = entry.SecondsOf(seconds);
            else if (entry.Words is ["no_reverse"]) hasReverse = false;
            else if (entry.Words is not ["reload", _]) records.AddRange(RecordsOf(entry));
        }

        var byName = records.Where(r => hasReverse || r.Type != RecordType.PTR).ToLookup(r => r.Name);
        return new(line.ZonesOf(line.Words.Skip(2)), byName, fallthrough, ttl);
    }

    /// <returns>Null if the question is passed on.</returns>
    public Answer? Find(string name, RecordType type)
    {
        if (type != RecordType.PTR && !Zones.Contains(name)) return null;
        if (Records.Contains(name)) return new(ResponseCode.NoError, [.. Records[name].Where(r => r.Type == type)]) { Ttl = Ttl };
        return type == RecordType.PTR || Fallthrough.Contains(name) ? null : new(ResponseCode.ServFail, []);
    }

    /// <summary>Zones can only follow a file, so Corefiles often name one that does not exist.</summary>
    private static List<Directive> LinesOfFile(Directive line, IReadOnlyDictionary<string, string> files)
    {
        if (line.Words is not [_, var file, ..]) return [];
        var key = Path.GetFileName(file);
        if (file == Folder + key && files.TryGetValue(key, out var text)) return Directive.Parse(key, text);
        return line.Block.Count > 0 && (file == key || file is "/etc/hosts" or "/dev/null") ? []
            : throw line.Error($"cannot read {file}; only the keys of this ConfigMap are files, in {Folder}");
    }

    private static IEnumerable<DnsRecord> RecordsOf(Directive entry)
    {
        var address = entry.AddressOf(entry.Name);
        if (entry.Words.Count == 1) throw entry.Error($"{entry.Name} has no name");
        return entry.Words.Skip(1).Select(entry.NameOf)
            .SelectMany(name => new[] { DnsRecord.Address(name, address), DnsRecord.Pointer(ReverseName.Of(address), name) });
    }
}
