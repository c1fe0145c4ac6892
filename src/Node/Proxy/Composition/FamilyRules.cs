using System.Net;
using System.Runtime.CompilerServices;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Iptables;
using MiniKube.Node.Proxy.LoadBalancers;
using MiniKube.Node.Proxy.Nftables;
using MiniKube.Node.Proxy.Protections;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Node.Proxy.Composition;

/// <summary>Writes the rules of one address family. Service rules use iptables or nftables, depending on the mode. Pod network rules
/// always use iptables. Rules that the other mode left behind are removed. Writes must not overlap.</summary>
/// <param name="clusterCidr">The network of all pods in this family.</param>
/// <param name="servesServices">False if another proxy writes the rules of Services.</param>
public sealed class FamilyRules(string clusterCidr, bool usesNftables, ICommandRunner commands, bool servesServices = true) : IKernelRules
{
    private readonly IptablesSync _iptables = new(new ProcessIptables(commands, IpFamily.Of(clusterCidr)), ["filter", "nat"],
        servesServices ? null : ServiceHandover.Keeps);
    private readonly NftablesSync _nftables = new(commands, NftRules.TableOf(IpFamily.Of(clusterCidr)!));
    private readonly NftRules _nftRules = new(clusterCidr);
    private readonly ConditionalWeakTable<ServicePortState, RuleSet> _rulesOfPort = [];
    private bool _isFirstWrite = true;

    public IpFamily Family { get; } = IpFamily.Of(clusterCidr)!;

    public string ClusterCidr => clusterCidr;

    /// <summary>Null if all changes are written at once.</summary>
    public ChangeBatches? Batches { get; init; }

    /// <summary>The ports of the last write that succeeded.</summary>
    public IReadOnlyList<ServicePortState> Written { get; private set; } = [];

    /// <summary>Whether the last write left a part of a large change for the next one.</summary>
    public bool IsBehind => Batches?.HasMore == true;

    /// <summary>The networks of the addresses that have node ports; null for all addresses.</summary>
    public IReadOnlyList<string>? NodePortNetworks { get; set; }

    public int HeldChains => _iptables.HeldChains + _nftables.HeldChains;

    /// <summary>Writes one batch of the changes. The first write includes all ports, as the kernel may already have their rules.</summary>
    /// <param name="answered">The networks of the load balancer addresses for which this node answers.</param>
    /// <param name="addPodNetwork">Adds the rules that do not depend on Services.</param>
    /// <returns>The number of chains that had to be written or removed.</returns>
    /// <exception cref="CommandException">The kernel refused.</exception>
    public async Task<int> ApplyAsync(IReadOnlyList<ServicePortState> ports, IEnumerable<IPNetwork> answered, int healthCheckPort,
        Action<RuleSet> addPodNetwork, CancellationToken cancellationToken)
    {
        if (!servesServices) return await ApplyWithoutServicesAsync(ports, addPodNetwork, cancellationToken);
        if (!_isFirstWrite && Batches is not null) ports = Batches.Next(Written, ports);
        var rules = usesNftables ? new RuleSet(Family)
            : ServiceRules.Build(ports, clusterCidr, healthCheckPort, _rulesOfPort, NodePortNetworks);
        if (usesNftables && ports.Any(port => port.HealthCheckNodePort > 0)) BaseRules.AcceptHealthChecks(rules, healthCheckPort);
        addPodNetwork(rules);
        answered = answered.Where(network => IpFamily.Of(network) == Family);
        var changed = 0;
        if (usesNftables)
            changed = await _nftables.ApplyAsync(_nftRules.Build(ports, healthCheckPort, answered, NodePortNetworks), cancellationToken);
        else AnsweredAddresses.AddRules(rules, answered);
        changed += await _iptables.ApplyAsync(rules, cancellationToken);
        if (_isFirstWrite && !usesNftables) await _nftables.RemoveAsync(cancellationToken);
        (_isFirstWrite, Written) = (false, ports);
        return changed;
    }

    public async Task<bool> LooksIntactAsync(CancellationToken cancellationToken) =>
        await _iptables.LooksIntactAsync(cancellationToken) & await _nftables.LooksIntactAsync(cancellationToken);

    public async Task<bool> ConfirmLossAsync(CancellationToken cancellationToken) =>
        await _iptables.ConfirmLossAsync(cancellationToken) | await _nftables.ConfirmLossAsync(cancellationToken);

    /// <summary>The ports count as written, so that the node still answers for the addresses of their load balancers.</summary>
    private async Task<int> ApplyWithoutServicesAsync(IReadOnlyList<ServicePortState> ports, Action<RuleSet> addPodNetwork,
        CancellationToken cancellationToken)
    {
        foreach (var table in _isFirstWrite ? ["filter", "nat"] : Array.Empty<string>())
        {
            if (await ServiceHandover.RemoveAsync(new ProcessIptables(commands, Family), table, cancellationToken))
                await _nftables.RemoveAsync(cancellationToken);
        }
        var rules = new RuleSet(Family);
        ServiceHandover.Mark(rules);
        addPodNetwork(rules);
        var changed = await _iptables.ApplyAsync(rules, cancellationToken);
        (_isFirstWrite, Written) = (false, ports);
        return changed;
    }
}
