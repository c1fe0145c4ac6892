using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Node.Agent.Reporting;

/// <summary>Stands in for a pod while <c>mk doctor</c> tests the pod network. It is connected as the plugin <c>ptp</c> connects a pod, so
/// its packets take the same routes, tunnels and firewall rules. It needs neither an image nor the API.</summary>
internal sealed class PodProbe : IAsyncDisposable
{
    /// <summary>The proxy's <c>PolicyGuard</c> knows this name too.</summary>
    private const string Link = "vethmkprobe";
    private const int Headers = 28;
    private const int SmallPayload = 16;
    private const int MaxTargets = 1000;

    /// <summary>How long the packets of the other probes are waited for.</summary>
    private static readonly TimeSpan Wait = TimeSpan.FromMilliseconds(250);

    private readonly ProbeNamespace _network = ProbeNamespace.Create();
    private readonly ProbePlan _plan;
    private readonly TimeProvider _time;
    private readonly Lock _gate = new();
    private readonly Dictionary<(IPAddress Sender, bool IsLarge), long> _arrivals = [];

    private PodProbe(ProbePlan plan, TimeProvider time) => (_plan, _time) = (plan, time);

    /// <exception cref="ClusterException">It cannot be connected.</exception>
    public static async Task<PodProbe> CreateAsync(ProbePlan plan, TimeProvider time, CancellationToken cancellationToken)
    {
        var probe = new PodProbe(plan, time);
        try
        {
            await probe.ConnectAsync(cancellationToken);
            return probe;
        }
        catch
        {
            await probe.DisposeAsync();
            throw;
        }
    }

    /// <summary>Sends a small and a large packet to each target, and reports what has arrived.</summary>
    /// <param name="since">A timestamp. Earlier packets belong to another test.</param>
    /// <exception cref="ClusterException">A target is not an address of the pod network.</exception>
    public async Task<ProbeReport> ExchangeAsync(IReadOnlyList<string> targets, long since, CancellationToken cancellationToken)
    {
        List<IPAddress> addresses = [.. targets.Distinct().Take(MaxTargets).Select(text =>
            IPAddress.TryParse(text, out var address) && _plan.Cluster.Contains(address) ? address
            : throw new ClusterException($"the probe of another machine is not in the pod network {_plan.Cluster}"))];
        foreach (var address in addresses)
        {
            await SendAsync(address, SmallPayload, cancellationToken);
            await SendAsync(address, _plan.Mtu - Headers, cancellationToken);
        }

        if (addresses.Count > 0) await Task.Delay(Wait, _time, cancellationToken);
        var routes = await Tool.RunAsync("ip", ["-4", "-o", "route", "show", "proto", "89"], cancellationToken: cancellationToken);
        var arrived = Receive(since).ToLookup(a => a.IsLarge, a => a.Sender.ToString());
        return new ProbeReport(_plan.Address.ToString(), _plan.Mtu, [.. arrived[false]], [.. arrived[true]],
            addresses.Distinct().ToDictionary(a => a.ToString(), a => RouteTo(a, routes.Require())));
    }

    public async ValueTask DisposeAsync()
    {
        _network.Dispose();
        await RemoveAsync();
    }

    /// <param name="routes">The proxy's routes, as <c>ip route</c> prints them. Those into the tunnel have the flag <c>onlink</c>.</param>
    internal static PodRoute RouteTo(IPAddress target, string routes) => routes.Split('\n').Select(line => line.Split(' '))
        .FirstOrDefault(words => IPNetwork.TryParse(words[0], out var network) && network.Contains(target)) is not { } route ? PodRoute.None
        : route.Contains("onlink") ? PodRoute.Vxlan : PodRoute.Direct;

    private async Task ConnectAsync(CancellationToken cancellationToken)
    {
        // An agent that was killed has left its rules.
        await RemoveAsync();
        (await Tool.RunAsync("ip", ["-batch", "-"], $"""
            link add {Link} mtu {_plan.Mtu} type veth peer name eth0 mtu {_plan.Mtu} netns {_network.Path}
            address add {_plan.Gateway}/32 dev {Link}
            link set {Link} up
            route replace {_plan.Address}/32 dev {Link}

            """, cancellationToken: cancellationToken)).Require();
        (await Tool.RunAsync("nsenter", [$"--net={_network.Path}", "ip", "-batch", "-"], $"""
            address add {_plan.Address}/32 dev eth0
            link set eth0 up
            route add default via {_plan.Gateway} dev eth0 onlink

            """, cancellationToken: cancellationToken)).Require();
        await ExemptAsync("-I");
        _network.Receiver.Bind(new IPEndPoint(IPAddress.Any, MachineSpec.AgentPort));
    }

    private static async Task RemoveAsync()
    {
        await Tool.RunAsync("ip", ["link", "delete", Link]);
        await ExemptAsync("-D");
    }

    /// <summary>Network policies, which are in the table <c>mangle</c>, drop the packets of an address that no pod has. The firewall in the
    /// table <c>filter</c> still applies.</summary>
    private static async Task ExemptAsync(string change)
    {
        foreach (var direction in (string[])["-i", "-o"])
            await Tool.RunAsync("iptables", ["-w", "-t", "mangle", change, "FORWARD", direction, Link, "-j", "ACCEPT"]);
    }

    private async Task SendAsync(IPAddress target, int size, CancellationToken cancellationToken)
    {
        try
        {
            await _network.Sender.SendToAsync(new byte[size], new IPEndPoint(target, MachineSpec.AgentPort), cancellationToken);
        }
        catch (SocketException)
        {
            // The receiver reports that nothing has arrived.
        }
    }

    private List<(IPAddress Sender, bool IsLarge)> Receive(long since)
    {
        var buffer = new byte[ushort.MaxValue];
        lock (_gate)
        {
            while (_network.Receiver.Poll(TimeSpan.Zero, SelectMode.SelectRead))
            {
                EndPoint sender = new IPEndPoint(IPAddress.Any, 0);
                var size = _network.Receiver.ReceiveFrom(buffer, ref sender);
                if (_arrivals.Count < 2 * MaxTargets) _arrivals[(((IPEndPoint)sender).Address, size > SmallPayload)] = _time.GetTimestamp();
            }

            return [.. _arrivals.Where(a => a.Value >= since).Select(a => a.Key)];
        }
    }
}
