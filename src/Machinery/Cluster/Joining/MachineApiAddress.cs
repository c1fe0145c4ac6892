using System.Net;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Joining;

/// <summary>Checks <see cref="MachineSpec.ApiAddress"/>, and passes it to the proxies of the control plane, which elect its holder.
/// </summary>
public static class MachineApiAddress
{
    public const string Flag = "--api-address";

    /// <summary>Has the kernel ask for the address $1 on the link that has the address $2, and prints the MAC address that replies.
    /// </summary>
    internal static readonly string Probe = ShellScripts.Inline("probe-address.sh");

    /// <summary>Checks an address that the cluster does not have yet.</summary>
    /// <param name="admin">Null for a new cluster.</param>
    /// <exception cref="ClusterException">It is not on this machine's link, or it is taken.</exception>
    public static async Task RequireFreeAsync(MachineSpec machine, KubeClient? admin, CancellationToken cancellationToken)
    {
        if (machine.ApiAddress is not { } address) return;
        RequireFree(address, MachineNetwork.EthernetSubnet(machine.Address), MachineNetwork.TakenAddresses());
        var nodes = admin is null ? null : await admin.Resource<Node>().ListAsync(null, null, cancellationToken).ConfigureAwait(false);
        if (nodes?.Items.FirstOrDefault(node => node.InternalIPs.Contains(address)) is { } owner)
            throw Taken(address, $"the address of the machine {owner.Name}");
        var probe = await Tool.RunAsync("sh", ["-c", Probe, "probe", address, machine.Address], cancellationToken: cancellationToken)
            .ConfigureAwait(false);
        if (probe.Output.Trim() is { Length: > 0 } mac) throw Taken(address, $"in use by the device with the MAC address {mac}");
    }

    /// <summary>Gives a machine of the control plane the cluster's address, or none. The certificate has it before the proxy does.
    /// </summary>
    public static async Task AdoptAsync(string? address, ClusterKind kind, ClusterPaths paths, TimeProvider time,
        CancellationToken cancellationToken)
    {
        if (ClusterSpec.Load(paths) is not { IsWorker: false } spec) return;
        var machine = spec.RequireMachine();
        if (machine.ApiAddress == address && IsWritten(address, paths)) return;
        var changed = new LocalCluster(kind, spec.On(machine with { ApiAddress = address }), paths, time);
        changed.Spec.Save(paths);
        await new MachineCertificates(changed).EnsureAsync(cancellationToken).ConfigureAwait(false);
        Write(address, paths);
    }

    /// <summary>Returns when a client that verifies the server has got an answer at the machine's API address.</summary>
    /// <exception cref="ClusterException">The cluster's timeout has passed.</exception>
    public static async Task WaitAsync(LocalCluster cluster, TimeProvider time, CancellationToken cancellationToken)
    {
        var server = new Uri($"https://{cluster.Spec.Machine!.ApiAddress}:{MachinePorts.ApiServer}");
        var (config, started) = (KubeConfigFile.Load(cluster.Paths.AdminKubeconfig) with { Server = server }, time.GetTimestamp());
        while (await FindFailureAsync(config, cancellationToken).ConfigureAwait(false) is { } failure)
        {
            if (time.GetElapsedTime(started) > cluster.Timeout)
                throw new ClusterException($"the cluster runs, but its API does not respond at {server.Host} ({failure}); "
                    + $"see `mk logs proxy`, or choose another address with `mk init {Flag} IP`");
            await Task.Delay(TimeSpan.FromMilliseconds(500), time, cancellationToken).ConfigureAwait(false);
        }
    }

    internal static string FileOf(ClusterPaths paths) => Path.Combine(paths.Conf, "api-address");

    internal static void Write(string? address, ClusterPaths paths)
    {
        if (!IsWritten(address, paths)) RegularFiles.Replace(FileOf(paths), address ?? "");
    }

    /// <summary>The checks that need nothing but the spec.</summary>
    internal static void Validate(MachineSpec machine, ClusterPlan plan)
    {
        if (machine.ApiAddress is not { } text) return;
        var address = ClusterRanges.ParseHost(Flag, text);
        if (text == machine.Address)
            throw new ClusterException($"{text} cannot be both the address of this machine and the {Flag}, which moves between machines");
        if (machine.LoadBalancerPool.Any(pool => IPNetwork.Parse(pool).Contains(address)))
            throw new ClusterException($"{Flag} {text} must not be in the {AddressPools.Flag}");
        if (plan.Ranges.FirstOrDefault(r => IPNetwork.Parse(r.Get(plan.Spec)).Contains(address)) is { } range)
            throw Taken(text, $"in the cluster's {range.Flag} {range.Get(plan.Spec)}");
    }

    internal static void RequireFree(string text, IPNetwork? subnet, IEnumerable<(IPAddress Address, string Use)> taken)
    {
        var address = ClusterRanges.ParseHost(Flag, text);
        if (subnet is not { } own)
            throw new ClusterException($"{Flag} needs ARP, but the address of this machine is not on one of its Ethernet or Wi-Fi links");
        if (!own.Contains(address)) throw Taken(text, $"outside {own}");
        if (taken.FirstOrDefault(t => t.Address.Equals(address)).Use is { } use) throw Taken(text, use);
    }

    private static bool IsWritten(string? address, ClusterPaths paths) => (RegularFiles.ReadEnd(FileOf(paths)) ?? "") == (address ?? "");

    private static ClusterException Taken(string address, string use) =>
        new($"{Flag} {address} is {use}; choose an unused address in the subnet of this machine");

    private static async Task<string?> FindFailureAsync(ClientConfig config, CancellationToken cancellationToken)
    {
        var client = KubeClient.FromConfig(config, new KubeClientOptions { Timeout = TimeSpan.FromSeconds(5) });
        await using var _ = client.ConfigureAwait(false);
        try
        {
            await ClusterRecord.FindAsync(client, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (e is HttpRequestException or StatusException or TimeoutException)
        {
            return e.Message;
        }
    }
}
