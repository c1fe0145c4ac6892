namespace MiniKube.Architecture.Tests;

/// <summary>Holds the proxy's layers.</summary>
public sealed class ProxyLayerTests() : LayerTests("src/Node/Proxy", Layers)
{
    private static readonly (string Folder, string[] MayUse)[] Layers =
    [
        ("Commands", []),
        ("Services", []),
        ("Conntrack", ["Commands", "Services"]),
        ("Policies", ["Services"]),
        ("PodNetwork", ["Commands", "Services"]),
        ("Iptables", ["Commands", "Services", "PodNetwork"]),
        ("Nftables", ["Commands", "Services"]),
        ("LoadBalancers", ["Commands", "Services", "PodNetwork"]),
        ("Repairs", ["Commands", "PodNetwork", "Iptables"]),
        ("Protections", ["Commands", "Services", "Conntrack", "Policies", "Nftables"]),
    ];

    protected override IReadOnlyDictionary<string, string> InlineChecks { get; } = new Dictionary<string, string>
    {
        ["Policies/PolicyObjects.cs"] = "the comparisons of selectors with pods, before they are made",
        ["Policies/PolicyRules.cs"] = "the rules of a namespace, while peers and ports multiply them",
        ["Services/ServiceTable.cs"] = "the size of a Service, before its ports are multiplied by its endpoints",
    };
}
