using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Addons.Dns.Custom;

/// <summary>The data of <c>coredns-custom</c>. As in k3s, keys that end with <c>.override</c> add lines to the main block, and those
/// that end with <c>.server</c> hold blocks for other zones.</summary>
/// <param name="Others">The longest zone first.</param>
internal sealed record CustomSettings(ServerBlock Main, (string Zone, ServerBlock Block)[] Others)
{
    public static CustomSettings None { get; } = new(ServerBlock.Parse("", [], new Dictionary<string, string>()), []);

    /// <param name="domain">That of the cluster.</param>
    /// <exception cref="FormatException">A setting is invalid or not supported.</exception>
    public static CustomSettings Parse(IReadOnlyDictionary<string, string> data, string domain)
    {
        var overrides = LinesOf(data, ".override");
        var main = ServerBlock.Parse("", overrides, data);
        if (main.Find(domain, RecordType.A) is ({ Code: ResponseCode.ServFail }, var plugin))
            throw overrides.First(line => line.Name == plugin).Error($"{plugin} needs \"fallthrough\", or the names in {domain} fail");
        Dictionary<string, ServerBlock> others = [];
        foreach (var (server, zone) in LinesOf(data, ".server").SelectMany(ZonesOf, (server, zone) => (server, zone)))
        {
            if (zone.Length == 0) throw server.Error("the zone \".\" is already defined; use a key that ends with .override");
            if (!others.TryAdd(zone, ServerBlock.Parse(zone, server.Block, data))) throw server.Error($"{zone} is already defined");
        }

        return new(main, [.. others.OrderByDescending(o => o.Key.Length).Select(o => (o.Key, o.Value))]);
    }

    public static IEnumerable<string> UnusedKeys(IReadOnlyDictionary<string, string> data) => data.Keys.Where(key =>
        Path.GetExtension(key) is not (".override" or ".server")
        && !data.Values.Any(text => text.Contains(HostsRule.Folder + key, StringComparison.Ordinal)));

    /// <summary>Unlike in CoreDNS, a block for <c>local</c> does not hide <c>cluster.local</c>.</summary>
    public ServerBlock BlockOf(string name, string domain)
    {
        foreach (var (zone, block) in Others)
        {
            if (Zones.Contains(zone, name) && (zone.Length >= domain.Length || !Zones.Contains(domain, name))) return block;
        }

        return Main;
    }

    private static List<Directive> LinesOf(IReadOnlyDictionary<string, string> data, string extension) =>
    [
        .. data.Keys.Where(key => Path.GetExtension(key) == extension).Order(StringComparer.Ordinal)
            .SelectMany(key => Directive.Parse(key, data[key])),
    ];

    private static string[] ZonesOf(Directive server)
    {
        var zones = server.Words.Select(word => word.TrimEnd(',').Replace("dns://", "", StringComparison.Ordinal))
            .Select(word => word.EndsWith(":53", StringComparison.Ordinal) ? word[..^3] : word).ToList();
        return server.Block.Count == 0 || zones.Exists(zone => zone.Split(':').Length == 2)
            ? throw server.Unsupported("ZONE[:53] { ... }")
            : server.ZonesOf(zones).Names;
    }
}
