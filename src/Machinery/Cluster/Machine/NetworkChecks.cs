using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Machine;

/// <summary>Whether the machine's networks, ports and firewall leave room for a cluster.</summary>
internal static class NetworkChecks
{
    /// <summary>The kernel prefers the smaller of two networks. So a larger one of the machine only loses some addresses, and a smaller one
    /// takes some from the cluster. A cluster that exists is not refused for that, unless its nodes could not reach the API.</summary>
    public static IEnumerable<MachineProblem> Overlaps(ClusterPlan plan, IReadOnlyList<UsedNetwork> used, bool isNew)
    {
        foreach (var range in plan.Ranges)
        {
            var own = IPNetwork.Parse(range.Get(plan.Spec));
            var overlaps = used.Where(u => ClusterRanges.Overlap(u.Network, own)).OrderBy(u => u.Network.PrefixLength).ToList();
            if ((overlaps.Find(u => u.Network.PrefixLength >= own.PrefixLength) ?? overlaps.LastOrDefault()) is not { } other) continue;
            var isHidden = other.Network.PrefixLength >= own.PrefixLength;
            yield return new(isHidden && (isNew || range.Get(plan.Spec) == plan.Spec.NodeCidr),
                $"the network of {range.Of}, {own}, overlaps {other.Network} of {other.User}",
                isHidden ? $"The machine cannot tell the addresses of {range.Of} from those of the other network."
                    : $"Hosts of the other network with addresses in {own} cannot be reached.",
                isNew ? $"choose another network with {range.Flag}, or omit the flag to have a free one chosen"
                    : "remove the other network, or stop this cluster and create another beside it: mk down && mk up --state FOLDER");
        }
    }

    /// <summary>While the cluster runs, a process that has ended may be restarting, and its port is not checked.</summary>
    public static IEnumerable<MachineProblem> Ports(LocalCluster cluster)
    {
        var isRunning = cluster.Processes.Any(p => p.IsRunning);
        var absent = cluster.Processes.Where(p => p.Spec.NetworkNamespace is null && (!isRunning || p.ReadRecord() is null));
        return Ports(cluster.Plan, absent.Select(p => p.Spec), IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners(),
            cluster.IsJoin ? "repeat `mk join` with" : cluster.Kind.SettingsCommand);
    }

    /// <param name="processes">Those that have not been started, so that their ports must be free.</param>
    /// <param name="command">The words before the flag that chooses another port for the console.</param>
    internal static IEnumerable<MachineProblem> Ports(ClusterPlan plan, IEnumerable<ProcessSpec> processes, IPEndPoint[] listeners,
        string command) =>
        from process in processes
        from own in Endpoints(plan, process).Where(own => listeners.Any(l => Blocks(l, own))).DistinctBy(own => own.Port)
        select process.Kind == ProcessKind.Console
            ? new MachineProblem(false, $"port {own.Port} is in use", "The console cannot start.", $"{command} --console-port PORT")
            : new MachineProblem(true, $"port {own.Port} is in use", $"{process.Name} needs it.",
                $"stop the program that listens there; `ss -ltnp sport = :{own.Port}` names it");

    public static IEnumerable<MachineProblem> NameServers(NameServers servers)
    {
        if (servers.Addresses.All(a => a.AddressFamily == AddressFamily.InterNetworkV6))
            yield return new(false, "/etc/resolv.conf has only IPv6 name servers", "Nodes cannot resolve the names of registries.",
                "add an IPv4 name server, or use systemd-resolved");
    }

    /// <summary>Null if one of the first nodes reaches the API's ports. The others may be cut off.</summary>
    public static async Task<MachineProblem?> FirewallAsync(ClusterPlan plan, CancellationToken cancellationToken)
    {
        string? failure = null;
        foreach (var node in plan.NodeNumbers.Take(2))
        {
            failure = await ApiPathProbe.FindFailureAsync(plan, node, cancellationToken).ConfigureAwait(false);
            if (failure is null) return null;
        }

        var ports = $"{ClusterNetwork.LoadBalancerPort} to {ClusterNetwork.ApiServerPort(ClusterSpec.MaxReplicas)}";
        return new(true, $"nodes cannot connect to {plan.Network.ControlPlane} ({failure})",
            "A firewall of this machine keeps them from the API.",
            $"let it accept TCP ports {ports} on the device {BridgeNetwork.MachineDevice}, and forward from that device; then: mk up");
    }

    private static bool Blocks(IPEndPoint listener, IPEndPoint own) =>
        listener.Port == own.Port && ((IPAddress[])[own.Address, IPAddress.Any, IPAddress.IPv6Any]).Contains(listener.Address);

    private static IEnumerable<IPEndPoint> Endpoints(ClusterPlan plan, ProcessSpec process)
    {
        var peers = Enumerable.Range(1, plan.Spec.Stores).Where(n => plan.Addresses.Store(n) == process.Address)
            .Select(plan.Addresses.StorePeer);
        string?[] urls = [process.Address, process.HealthUrl, .. peers];
        foreach (var url in urls)
        {
            if (Uri.TryCreate(url, UriKind.Absolute, out var uri) && IPAddress.TryParse(uri.Host, out var address))
                yield return new(address, uri.Port);
        }

        if (process.Kind == ProcessKind.LoadBalancer && plan.AlsoListensOnLoopback(process.Kind))
            yield return new(IPAddress.Loopback, ClusterNetwork.LoadBalancerPort);
    }
}
