using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Network;

/// <summary>Lets the traffic of pods pass the firewall of a machine of <c>mk init</c>. <c>machine-firewall.sh</c> has the rules. The ports
/// that other machines connect to are left to the user: see <see cref="AdviceAsync"/>. All methods throw <see cref="ClusterException"/> if
/// a program fails.</summary>
public static class MachineFirewall
{
    private const string SettingFiles = "/run/sysctl.d/*.conf /etc/sysctl.d/*.conf /etc/sysctl.conf /etc/ufw/sysctl.conf";

    internal static string Script { get; } = FirewallScripts.Read("machine-firewall.sh");

    /// <summary>Creates or repairs the rules, and switches forwarding on. The first call notes whether the machine is a router, so it must
    /// precede the first start of the proxy and of containerd.</summary>
    public static Task OpenAsync(ClusterSpec spec, ClusterPaths paths, CancellationToken cancellationToken) =>
        RunAsync("open", spec, paths, cancellationToken);

    /// <summary>Restores the machine's rules and kernel settings. The proxy's rules are removed by <c>mk-proxy --cleanup</c>.</summary>
    public static Task CloseAsync(ClusterSpec spec, ClusterPaths paths, CancellationToken cancellationToken) =>
        RunAsync("close", spec, paths, cancellationToken);

    /// <summary>What <see cref="OpenAsync"/> would repair; empty if there is nothing.</summary>
    public static Task<string> FindDamageAsync(ClusterSpec spec, ClusterPaths paths, CancellationToken cancellationToken) =>
        RunAsync("check", spec, paths, cancellationToken);

    /// <summary>Which ports the user has to open, and how. Null if the machine has no firewall. Changes nothing.</summary>
    public static async Task<string?> AdviceAsync(ClusterSpec spec, CancellationToken cancellationToken) =>
        Advice(await RunAsync("identify", spec, ClusterPaths.From(null), cancellationToken).ConfigureAwait(false), spec);

    /// <param name="firewall">What the script's <c>identify</c> prints.</param>
    internal static string? Advice(string firewall, ClusterSpec spec)
    {
        if (firewall.Length == 0) return null;
        var ports = MachinePorts.Of(spec.RequireMachine().IsControlPlane, hasTunnel: false).Where(port => port.IsListener).ToList();
        var (all, forUsers) = (string.Join(',', ports.Select(p => p.First)), ports.FindAll(p => p.Clients == PortClients.Users));
        string[] commands = firewall switch
        {
            "ufw" =>
            [
                $"ufw allow proto tcp from MACHINES to any port {all}",
                .. forUsers.Select(port => $"ufw allow {port.First}/tcp"),
            ],
            "firewalld" =>
            [
                $"firewall-cmd --permanent --zone=trusted --add-source=MACHINES --add-source={spec.PodCidr}",
                .. forUsers.Select(port => $"firewall-cmd --permanent --add-port={port.First}/tcp"),
                "firewall-cmd --reload",
            ],
            "iptables" => [$"iptables -I INPUT -s MACHINES -p tcp -m multiport --dports {all} -j ACCEPT"],
            _ => [$"nft insert rule inet filter input ip saddr MACHINES tcp dport '{{ {all} }}' accept"],
        };
        var (pods, run) = firewall == "firewalld" ? (", and its pods", "Run") : ("", "If they are not open yet, run");
        return $"This machine has a firewall ({firewall}). The other machines must reach its TCP ports {all}{pods}.\n"
            + $"{run} this, with the network or each address of the cluster's machines for MACHINES:"
            + string.Concat(commands.Select(command => "\n  sudo " + command));
    }

    /// <summary>The variables that the script needs.</summary>
    internal static (string Name, string Value)[] Variables(ClusterSpec spec, ClusterPaths paths, bool isV6 = false) =>
    [
        ("version", isV6 ? "6" : "4"), ("notes", Path.Combine(paths.Root, isV6 ? "firewall6" : "firewall")),
        ("address", isV6 ? spec.RequireMachine().AddressV6! : spec.RequireMachine().Address),
        ("pods", isV6 ? ClusterNetwork.PodCidrV6 : spec.PodCidr),
        ("service_network", isV6 ? ClusterNetwork.ServiceCidrV6 : spec.ServiceCidr),
        ("pod_ports", $"{MachinePorts.ApiServer},{MachinePorts.Kubelet}"),
        ("tunnel_port", spec.RequireMachine().HasPodNetwork ? $"{MachinePorts.Vxlan}" : ""), ("settings", SettingFiles),
    ];

    /// <summary>Runs the script once for each address family, and returns the first output.</summary>
    private static async Task<string> RunAsync(string action, ClusterSpec spec, ClusterPaths paths, CancellationToken cancellationToken)
    {
        var output = "";
        foreach (var isV6 in spec.RequireMachine().AddressV6 is null ? [false] : (bool[])[false, true])
        {
            var result = await Tool.RunAsync("sh", ["-c", Script, "machine-firewall", action], null, Variables(spec, paths, isV6),
                cancellationToken).ConfigureAwait(false);
            var printed = (result with { Command = $"machine-firewall.sh {action}" }).Require().Trim();
            if (output.Length == 0) output = printed;
        }

        return output;
    }
}
