using System.Net.NetworkInformation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Network;

/// <summary>Connects the machine and the network namespace of every node to one bridge. The bridge has a namespace of its own, because in
/// the machine's a firewall's FORWARD policy might drop the traffic between nodes.</summary>
internal static class BridgeNetwork
{
    private const string BridgeNamespace = "mk-switch";
    private const string Bridge = "mk-br0";

    /// <summary>Of a node. Duplicate address detection of IPv6 would keep each new pod without connections for a second or two.</summary>
    private const string Settings = """
        cd /proc/sys/net; echo 1 >ipv4/ip_forward || exit
        echo 1 >bridge/bridge-nf-call-iptables; echo 0 >ipv6/conf/default/accept_dad; true
        """;

    /// <summary>The machine's end of the cable to the bridge.</summary>
    public const string MachineDevice = "mk-host";

    /// <summary>The same of each node.</summary>
    public const string NodeDevice = "eth0";

    /// <summary>Creates what is missing. Returns how many namespaces were created.</summary>
    public static async Task<int> EnsureAsync(ClusterSpec spec, CancellationToken cancellationToken)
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
                .. Addresses(spec, spec.Network.ControlPlane, MachineDevice),
                $"link set {MachineDevice} up",
            ];
            await CreateAsync(device, $"link del {MachineDevice}", cancellationToken).ConfigureAwait(false);
        }

        foreach (var n in spec.NodeNumbers)
            if (await EnsureNodeAsync(spec, n, cancellationToken).ConfigureAwait(false)) created++;
        foreach (var n in spec.NodeNumbers.Where(ClusterNetwork.IsControlPlaneNode))
            await EnsureFirewallAsync(spec, n, cancellationToken).ConfigureAwait(false);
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
    public static async Task RouteAsync(ClusterSpec spec, IEnumerable<Node> nodes, CancellationToken cancellationToken)
    {
        var pods = nodes.SelectMany(n => n.PodCidrs.Select(cidr => (Cidr: cidr, Via: IpFamily.Of(cidr)?.First(n.InternalIPs))));
        foreach (var (cidr, via) in pods.Concat(spec.ServiceCidrs.Split(',').Zip<string, string?>(spec.NodeIps(1))))
            if (via is not null) await IpAsync($"route replace {cidr} via {via}", cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The commands that give a device its addresses. Nobody else has them, so duplicate address detection is skipped.</summary>
    private static string[] Addresses(ClusterSpec spec, string address, string device) => spec.DualStack
        ? [$"addr add {address}/24 dev {device}", $"addr add {NodeNetwork.V6(address)}/64 dev {device} nodad"]
        : [$"addr add {address}/24 dev {device}"];

    /// <summary>/sys may show the devices of another network namespace, if it was mounted there.</summary>
    private static bool HasMachineDevice() => NetworkInterface.GetAllNetworkInterfaces().Any(i => i.Name == MachineDevice);

    private static bool Exists(string ns) => File.Exists("/run/netns/" + ns);

    private static async Task<bool> EnsureNodeAsync(ClusterSpec spec, int n, CancellationToken cancellationToken)
    {
        var (ns, machine) = (ClusterNetwork.NodeNamespace(n), spec.Network.ControlPlane);
        if (Exists(ns)) return false;
        string[] node =
        [
            $"netns add {ns}",
            .. In(ns, "link set lo up"),
            .. In(BridgeNamespace, $"link add mkv-{n} type veth peer name {NodeDevice} netns {ns}", $"link set mkv-{n} master {Bridge} up"),
            .. In(ns, Addresses(spec, spec.Network.NodeIp(n), NodeDevice)),
            .. In(ns, $"link set {NodeDevice} up", $"route add default via {machine}"),
            .. spec.DualStack ? In(ns, $"route add ::/0 via {NodeNetwork.V6(machine)}") : [],
        ];
        await CreateAsync(node, $"netns del {ns}", cancellationToken).ConfigureAwait(false);
        (await Tool.RunAsync("nsenter", [$"--net=/run/netns/{ns}", "/bin/sh", "-c", Settings],
            cancellationToken: cancellationToken).ConfigureAwait(false)).Require();
        return true;
    }

    /// <summary>Adds the rules that a control-plane node does not have yet.</summary>
    private static async Task EnsureFirewallAsync(ClusterSpec spec, int n, CancellationToken cancellationToken)
    {
        foreach (var rule in Firewall(spec))
        {
            if (await IptablesAsync($"-C {rule}").ConfigureAwait(false) is not { ExitCode: 0 })
                (await IptablesAsync($"-A {rule}").ConfigureAwait(false)).Require();
        }

        Task<ToolResult> IptablesAsync(string arguments) => Tool.RunInAsync([$"--net=/run/netns/{ClusterNetwork.NodeNamespace(n)}"],
            ["iptables", "-w", .. arguments.Split(' ')], null, cancellationToken);
    }

    /// <summary>The rules of a control-plane node. The metrics need no credentials, so only the node itself and this machine may ask for
    /// them. The store limits neither connections nor handshakes, so only this machine and the control-plane nodes may reach it.</summary>
    private static string[] Firewall(ClusterSpec spec)
    {
        var (machine, open) = (spec.Network.ControlPlane, string.Join(',', ControlPlaneAddresses.OpenPorts));
        // The range includes the control-plane nodes that can be added later.
        var (first, last) = (ClusterNetwork.ControlPlaneNode(1), ClusterNetwork.ControlPlaneNode(ClusterSpec.MaxReplicas));
        var range = $"{spec.Network.NodeIp(first)}-{spec.Network.NodeIp(last)}";
        var store = $"-p tcp -m multiport --dports {ControlPlaneAddresses.StoreClientPort},{ControlPlaneAddresses.StorePeerPort}";
        return
        [
            $"INPUT ! -i lo ! -s {machine} -p tcp -m multiport --dports {open} -j REJECT",
            $"INPUT ! -i lo ! -s {machine} {store} -m iprange ! --src-range {range} -j REJECT",
            // Forwarded traffic is masqueraded, so it would pass the rule above.
            $"POSTROUTING -t mangle {store} -m iprange --dst-range {range} -m addrtype ! --src-type LOCAL -j DROP",
        ];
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
