namespace MiniKube.Machinery.Cluster;

/// <summary>The parts that <c>--disable</c> leaves out, so that other software can take their place.</summary>
public static class OptionalParts
{
    public const string Dns = "dns";
    public const string Metrics = "metrics";
    public const string Storage = "storage";
    public const string Gateway = "gateway";
    public const string LoadBalancer = "load-balancer";
    public const string Proxy = "proxy";

    public static IReadOnlyList<string> All { get; } = [Dns, Metrics, Storage, Gateway, LoadBalancer, Proxy];

    /// <summary>Reads names separated by commas. Null for <c>none</c>, and for no name at all.</summary>
    /// <param name="source">The option or variable that they come from, for the error.</param>
    /// <exception cref="ClusterException">There is no such part.</exception>
    public static IReadOnlyList<string>? Parse(string source, string list)
    {
        var names = list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (names is [] or ["none"]) return null;
        return names.Except(All).FirstOrDefault() is { } unknown
            ? throw new ClusterException($"{source}: \"{unknown}\" is not a part; {Advice(unknown)}")
            : [.. All.Intersect(names)];
    }

    private static string Advice(string name) =>
        (CounterpartOf(name) is { } part ? $"its counterpart here is \"{part}\"; " : "")
        + $"choose from {string.Join(", ", All)}, or none by itself";

    private static string? CounterpartOf(string nameInK3s) => nameInK3s switch
    {
        "coredns" => Dns,
        "metrics-server" => Metrics,
        "local-storage" => Storage,
        "traefik" => Gateway,
        "servicelb" => LoadBalancer,
        "kube-proxy" => Proxy,
        _ => null,
    };
}
