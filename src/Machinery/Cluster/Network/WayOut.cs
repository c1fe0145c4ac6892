using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Network;

/// <summary>The machine's side of the nodes' way to the API and to other networks. <c>way-out.sh</c> has the rules.</summary>
internal static class WayOut
{
    /// <summary>Port 53 of the machine's address is redirected to this one, because another server may listen on all addresses.</summary>
    public const int ResolverPort = 10053;

    public static string Script { get; } = FirewallScripts.Read("way-out.sh");

    /// <summary>Creates or repairs it. Call it when the <see cref="BridgeNetwork"/> exists.</summary>
    public static Task OpenAsync(ClusterSpec spec, CancellationToken cancellationToken) => RunAsync("open", spec, cancellationToken);

    /// <summary>Restores the machine's rules and forwarding settings.</summary>
    public static Task CloseAsync(ClusterSpec spec, CancellationToken cancellationToken) => RunAsync("close", spec, cancellationToken);

    /// <summary>Why it does not work; empty if it does.</summary>
    public static async Task<string> FindDamageAsync(ClusterSpec spec, CancellationToken cancellationToken) =>
        (await RunAsync("check", spec, cancellationToken).ConfigureAwait(false)).Trim();

    /// <summary>The variables that the script needs.</summary>
    public static (string Name, string Value)[] Variables(ClusterSpec spec) =>
    [
        ("device", BridgeNetwork.MachineDevice), ("network", spec.NodeCidr), ("address", spec.Network.ControlPlane),
        ("api_ports", $"{ClusterNetwork.LoadBalancerPort}:{ClusterNetwork.ApiServerPort(ClusterSpec.MaxReplicas)}"),
        ("resolver_port", spec.HasResolver ? $"{ResolverPort}" : ""),
    ];

    private static async Task<string> RunAsync(string action, ClusterSpec spec, CancellationToken cancellationToken)
    {
        var result = await Tool.RunAsync("sh", ["-c", Script, "way-out", action], null, Variables(spec), cancellationToken)
            .ConfigureAwait(false);
        return (result with { Command = $"way-out.sh {action}" }).Require();
    }
}
