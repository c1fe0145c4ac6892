using System.Net.NetworkInformation;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Network;

/// <summary>Connects the machine and the network namespace of every node to one bridge. The bridge has a namespace of its own, because in
/// the machine's a firewall's FORWARD policy might drop the traffic between nodes.</summary>
internal static class BridgeNetwork
{
    private const string BridgeNamespace = "mk-switch";
    private const string Bridge = "mk-br0";

    /// <summary>The machine's end of the cable to the bridge.</summary>
    public const string MachineDevice = "mk-host";

    /// <summary>The same of each node.</summary>
    public const string NodeDevice = "eth0";

    /// <summary>Creates what is missing. Returns how many namespaces were created.</summary>
    public static async Task<int> EnsureAsync(int nodes, CancellationToken cancellationToken)
    {
        var created = 0;
        if (!Exists(BridgeNamespace))
        {
            string[] bridge =
            [
                $"netns add {BridgeNamespace}",
                .. In(BridgeNamespace, "link set lo up", $"link add {Bridge} type bridge", $"link set {Bridge} up"),
            ];
            await CreateAsync(bridge, $"netns del {BridgeNamespace}", cancellationToken).ConfigureAwait(false);
            created++;
        }

        if (!HasMachineDevice())
        {
            string[] device =
            [
                $"link add {MachineDevice} type veth peer name up0 netns {BridgeNamespace}",
                .. In(BridgeNamespace, $"link set up0 master {Bridge} up"),
                $"addr add {NodeNetwork.Local.ControlPlane}/24 dev {MachineDevice}",
                $"link set {MachineDevice} up",
            ];
            await CreateAsync(device, $"link del {MachineDevice}", cancellationToken).ConfigureAwait(false);
        }

        for (var n = 1; n <= nodes; n++)
            if (await EnsureNodeAsync(n, cancellationToken).ConfigureAwait(false)) created++;
        return created;
    }

    /// <summary>Removes everything. Returns how many namespaces were removed.</summary>
    public static async Task<int> RemoveAsync(CancellationToken cancellationToken)
    {
        if (HasMachineDevice())
            await IpAsync($"link del {MachineDevice}", cancellationToken).ConfigureAwait(false);
        var namespaces = Namespaces();
        foreach (var ns in namespaces) await IpAsync($"netns del {ns}", cancellationToken).ConfigureAwait(false);
        return namespaces.Count;
    }

    /// <summary>Enables or disables the port of a node at the bridge, if there is one.</summary>
    public static Task ConnectAsync(int node, bool isConnected, CancellationToken cancellationToken) =>
        Exists(BridgeNamespace)
            ? IpAsync($"-n {BridgeNamespace} link set mkv-{node} {(isConnected ? "up" : "down")}", cancellationToken)
            : Task.CompletedTask;

    /// <summary>The namespaces of the cluster that is running on this machine.</summary>
    public static IReadOnlyList<string> Namespaces() => !Directory.Exists("/run/netns")
        ? []
        : [.. Directory.EnumerateFiles("/run/netns")
            .Select(f => Path.GetFileName(f)!)
            .Where(n => n == BridgeNamespace || n.StartsWith("mk-node-", StringComparison.Ordinal))];

    /// <summary>Routes traffic of the control plane to the pods of each node, and to Services through the first node.</summary>
    /// <param name="podCidrs">The pod CIDR of each node by the node's address.</param>
    public static async Task RouteAsync(NodeNetwork network, IReadOnlyDictionary<string, string> podCidrs,
        CancellationToken cancellationToken)
    {
        foreach (var (node, cidr) in podCidrs) await IpAsync($"route replace {cidr} via {node}", cancellationToken).ConfigureAwait(false);
        if (podCidrs.Count > 0)
            await IpAsync($"route replace {ClusterNetwork.ServiceCidr} via {network.NodeIp(1)}",
                cancellationToken).ConfigureAwait(false);
    }

    /// <summary>/sys may show the devices of another network namespace, if it was mounted there.</summary>
    private static bool HasMachineDevice() => NetworkInterface.GetAllNetworkInterfaces().Any(i => i.Name == MachineDevice);

    private static bool Exists(string ns) => File.Exists("/run/netns/" + ns);

    private static async Task<bool> EnsureNodeAsync(int n, CancellationToken cancellationToken)
    {
        var ns = ClusterNetwork.NodeNamespace(n);
        if (Exists(ns)) return false;
        const string Settings =
            "echo 1 >/proc/sys/net/ipv4/ip_forward; echo 1 >/proc/sys/net/bridge/bridge-nf-call-iptables 2>/dev/null || true";
        string[] node =
        [
            $"netns add {ns}",
            .. In(BridgeNamespace, $"link add mkv-{n} type veth peer name eth0 netns {ns}", $"link set mkv-{n} master {Bridge} up"),
            .. In(ns, "link set lo up", $"addr add {NodeNetwork.Local.NodeIp(n)}/24 dev eth0", "link set eth0 up"),
            .. In(ns, $"route add default via {NodeNetwork.Local.ControlPlane}"),
        ];
        await CreateAsync(node, $"netns del {ns}", cancellationToken).ConfigureAwait(false);
        (await Tool.RunAsync("nsenter", [$"--net=/run/netns/{ns}", "/bin/sh", "-c", Settings],
            cancellationToken: cancellationToken).ConfigureAwait(false)).Require();
        return true;
    }

    /// <summary>Runs all commands, or undoes them: what was interrupted halfway would count as complete the next time.</summary>
    /// <param name="undo">The command that removes everything.</param>
    private static async Task CreateAsync(IReadOnlyList<string> commands, string undo, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var command in commands) await IpAsync(command, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            await Tool.RunAsync("ip", undo.Split(' '), cancellationToken: CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    private static IEnumerable<string> In(string ns, params string[] commands) => commands.Select(c => $"-n {ns} {c}");

    private static async Task IpAsync(string command, CancellationToken cancellationToken) =>
        (await Tool.RunAsync("ip", command.Split(' '), cancellationToken: cancellationToken).ConfigureAwait(false)).Require();
}
