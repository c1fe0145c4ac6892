using System.Net.NetworkInformation;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting;

namespace MiniKube.Machinery.Cluster.Network;

/// <summary>Connects the machine and the network namespace of every node to one bridge. The bridge has a namespace of its own, because in
/// the machine's a firewall's FORWARD policy might drop the traffic between nodes.</summary>
internal static class BridgeNetwork
{
    public const string BridgeNamespace = "mk-switch";

    /// <summary>The machine's end of the cable to the bridge.</summary>
    public const string MachineDevice = "mk-host";

    /// <summary>The same of each node.</summary>
    public const string NodeDevice = "eth0";

    /// <summary>The bridge's end of the cable to a node.</summary>
    public static string NodePort(int node) => $"mkv-{node}";

    /// <summary>Creates or repairs what is missing. Returns how many namespaces were created.</summary>
    public static async Task<int> EnsureAsync(ClusterPlan plan, Progress progress, CancellationToken cancellationToken)
    {
        var before = Namespaces();
        (await RunAsync(BridgeScripts.Switch, cancellationToken).ConfigureAwait(false)).Require();
        // This is repeated when the nodes have pod networks, and a failure is reported then.
        if (!before.Contains(BridgeNamespace)) await FilterSourcesAsync(plan, [], cancellationToken).ConfigureAwait(false);
        (await RunAsync(BridgeScripts.Machine(plan), cancellationToken).ConfigureAwait(false)).Require();
        foreach (var n in plan.NodeNumbers)
        {
            var result = await RunAsync(BridgeScripts.Node(plan, n), cancellationToken).ConfigureAwait(false);
            if (!before.Contains(ClusterNetwork.NodeNamespace(n))) result.Require();
            // A stolen node can make its repair fail, which must not affect the rest of the cluster.
            if (result.ExitCode != 0)
                progress.Line("!", "network", $"{ClusterNetwork.NodeName(n)} was not repaired: {result.Error.Split('\n')[0]}");
        }

        foreach (var n in plan.NodeNumbers.Where(ClusterNetwork.IsControlPlaneNode))
            await EnsureFirewallAsync(plan, n, cancellationToken).ConfigureAwait(false);
        return Namespaces().Count - before.Count;
    }

    /// <summary>Removes everything. Returns how many namespaces were removed.</summary>
    public static async Task<int> RemoveAsync(CancellationToken cancellationToken)
    {
        if (FindMachineDevice() is not null)
            await IpAsync($"link del {MachineDevice}", cancellationToken).ConfigureAwait(false);
        var namespaces = Namespaces();
        foreach (var ns in namespaces) await IpAsync($"netns del {ns}", cancellationToken).ConfigureAwait(false);
        return namespaces.Count;
    }

    /// <summary>Enables or disables the port of a node at the bridge, if there is one.</summary>
    public static Task ConnectAsync(int node, bool isConnected, CancellationToken cancellationToken) =>
        Exists(BridgeNamespace)
            ? IpAsync($"-n {BridgeNamespace} link set {NodePort(node)} {(isConnected ? "up" : "down")}", cancellationToken)
            : Task.CompletedTask;

    /// <summary>The namespaces of the cluster that is running on this machine.</summary>
    public static IReadOnlyList<string> Namespaces() => !Directory.Exists("/run/netns")
        ? []
        : [.. Directory.EnumerateFiles("/run/netns")
            .Select(f => Path.GetFileName(f)!)
            .Where(n => n == BridgeNamespace || n.StartsWith("mk-node-", StringComparison.Ordinal))];

    public static async Task RouteAsync(ClusterPlan plan, IReadOnlyCollection<Node> nodes, CancellationToken cancellationToken)
    {
        foreach (var route in BridgeScripts.Routes(plan, nodes))
            await IpAsync($"route replace {route}", cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Keeps nodes from sending with the addresses of others.</summary>
    /// <returns>Null, or why it failed: the kernel may lack nftables for bridges.</returns>
    public static async Task<string?> FilterSourcesAsync(ClusterPlan plan, IReadOnlyCollection<Node> nodes,
        CancellationToken cancellationToken)
    {
        var result = await RunAsync(BridgeScripts.SourceFilter(plan, nodes), cancellationToken).ConfigureAwait(false);
        return result.ExitCode == 0 ? null : result.Error.Split('\n')[0];
    }

    /// <summary>/sys may show the devices of another network namespace, if it was mounted there.</summary>
    private static NetworkInterface? FindMachineDevice() =>
        NetworkLinks.All().FirstOrDefault(i => i.Name == MachineDevice);

    private static bool Exists(string ns) => File.Exists("/run/netns/" + ns);

    /// <summary>Adds the rules that a control-plane node does not have yet.</summary>
    private static async Task EnsureFirewallAsync(ClusterPlan plan, int n, CancellationToken cancellationToken)
    {
        foreach (var rule in Firewall(plan))
        {
            if (await IptablesAsync($"-C {rule}").ConfigureAwait(false) is not { ExitCode: 0 })
                (await IptablesAsync($"-A {rule}").ConfigureAwait(false)).Require();
        }

        Task<ToolResult> IptablesAsync(string arguments) => Tool.RunInAsync([$"--net=/run/netns/{ClusterNetwork.NodeNamespace(n)}"],
            ["iptables", "-w", .. arguments.Split(' ')], null, cancellationToken);
    }

    /// <summary>The rules of a control-plane node. The metrics need no credentials, so only the node itself and this machine may ask for
    /// them. The store limits neither connections nor handshakes, so only this machine and the control-plane nodes may reach it.</summary>
    private static string[] Firewall(ClusterPlan plan)
    {
        var (machine, open) = (plan.Network.ControlPlane, string.Join(',', ControlPlaneAddresses.OpenPorts));
        // The range includes the control-plane nodes that can be added later.
        var (first, last) = (ClusterNetwork.ControlPlaneNode(1), ClusterNetwork.ControlPlaneNode(ClusterSpec.MaxReplicas));
        var range = $"{plan.Network.NodeIp(first)}-{plan.Network.NodeIp(last)}";
        var store = $"-p tcp -m multiport --dports {ControlPlaneAddresses.StoreClientPort},{ControlPlaneAddresses.StorePeerPort}";
        return
        [
            $"INPUT ! -i lo ! -s {machine} -p tcp -m multiport --dports {open} -j REJECT",
            $"INPUT ! -i lo ! -s {machine} {store} -m iprange ! --src-range {range} -j REJECT",
            // Forwarded traffic is masqueraded, so it would pass the rule above.
            $"POSTROUTING -t mangle {store} -m iprange --dst-range {range} -m addrtype ! --src-type LOCAL -j DROP",
        ];
    }

    private static async Task<ToolResult> RunAsync(string script, CancellationToken cancellationToken)
    {
        var result = await Tool.RunAsync("/bin/sh", ["-e"], script, cancellationToken: cancellationToken).ConfigureAwait(false);
        return result with { Command = script.Split('\n')[0] + " ..." };
    }

    private static async Task IpAsync(string command, CancellationToken cancellationToken) =>
        (await Tool.RunAsync("ip", command.Split(' '), cancellationToken: cancellationToken).ConfigureAwait(false)).Require();
}
