using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Network;

/// <summary>The machine's side of the nodes' way to the API and to other networks. <c>way-out.sh</c> has the rules.</summary>
internal static class WayOut
{
    /// <summary>Port 53 of the machine's address is redirected to this one, because another server may listen on all addresses.</summary>
    public const int ResolverPort = 10053;

    public static string Script { get; } = FirewallScripts.Read("way-out.sh");

    /// <summary>Creates or repairs it. Call it when the <see cref="BridgeNetwork"/> exists.</summary>
    public static Task OpenAsync(ClusterPlan plan, CancellationToken cancellationToken) => RunAsync("open", plan, cancellationToken);

    /// <summary>Restores the machine's rules and forwarding settings.</summary>
    public static Task CloseAsync(ClusterPlan plan, CancellationToken cancellationToken) => RunAsync("close", plan, cancellationToken);

    /// <summary>Why it does not work; empty if it does.</summary>
    public static async Task<string> FindDamageAsync(ClusterPlan plan, CancellationToken cancellationToken) =>
        (await RunAsync("check", plan, cancellationToken).ConfigureAwait(false)).Trim();

    /// <summary>The variables that the script needs.</summary>
    public static (string Name, string Value)[] Variables(ClusterPlan plan) =>
    [
        ("device", BridgeNetwork.MachineDevice), ("network", plan.Spec.NodeCidr), ("address", plan.Network.ControlPlane),
        ("api_ports", $"{ClusterNetwork.LoadBalancerPort}:{ClusterNetwork.ApiServerPort(ClusterSpec.MaxReplicas)}"),
        ("resolver_port", plan.Spec.HasResolver ? $"{ResolverPort}" : ""),
    ];

    private static async Task<string> RunAsync(string action, ClusterPlan plan, CancellationToken cancellationToken)
    {
        var result = await Tool.RunAsync("sh", ["-c", Script, "way-out", action], null, Variables(plan), cancellationToken)
            .ConfigureAwait(false);
        return (result with { Command = $"way-out.sh {action}" }).Require();
    }
}
