using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Iptables;
using MiniKube.Node.Proxy.PodNetwork;
using MiniKube.Node.Proxy.Policies;
using MiniKube.Node.Proxy.Policies.Protections;
using MiniKube.Node.Proxy.Protections;
using MiniKube.Node.Proxy.Services;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Node.Proxy.Composition;

/// <summary>Writes the rules of network policies, apart from those of Services: neither waits for the other. Pods and namespaces are
/// watched from the first policy on, so that a cluster without policies does not pay for them.</summary>
public sealed class PolicyLoop : IDisposable
{
    private const string Rules = "policies";
    private const string Check = "check";
    private const string Loss = "loss";

    private readonly ProxyOptions _options;
    private readonly InformerFactory _informers;
    private readonly ICommandRunner _commands;
    private readonly Dictionary<IpFamily, IptablesSync> _iptables;
    private readonly PodPacketLoop _podPackets;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly IEventRecorder? _events;
    private readonly SharedInformer<NetworkPolicy> _policies;
    private readonly SharedInformer<KubeNode> _nodes;
    private readonly WorkQueue<string> _queue;
    private readonly RuleChecks _checks;
    private readonly PodAddresses _addresses = new();
    private readonly ReleasedAddresses _released;
    private SharedInformer<PolicyPod>? _pods;
    private SharedInformer<Namespace>? _namespaces;
    private KubeNode? _self;
    private TimeSpan _pause;
    private volatile string? _problem = "network policies were not written yet";
    private SortedSet<string> _tooLarge = [];
    private bool _needsGuard;

    public PolicyLoop(ProxyOptions options, InformerFactory informers, ICommandRunner commands, TimeProvider time, ILogger log,
        KernelFeatures? features = null, IEventRecorder? events = null)
    {
        _events = events;
        _commands = commands;
        var tables = TablesFor(features ??= new());
        (_options, _informers, _time, _log) = (options, informers, time, log);
        // On a machine, the rules against link-local addresses would only hit its bridges: those of pods are never forwarded.
        _iptables = features.PolicyFamilies.Where(f => !options.SharesMachine || options.Families.Contains(f))
            .ToDictionary(f => f, f => new IptablesSync(new ProcessIptables(commands, f), tables));
        _podPackets = new PodPacketLoop(options, _addresses, commands, time, log) { Events = events };
        _queue = new WorkQueue<string>(time, new RetryBackoff(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30)));
        _checks = new RuleChecks(_iptables.Values, () => _queue.Add(Loss), time, log);
        _released = new ReleasedAddresses(options.NodeName, commands, time, log) { MultiTenant = options.MultiTenant };
        _policies = informers.For<NetworkPolicy>();
        _nodes = informers.For<KubeNode>();
        _policies.AddHandler(Changed, (_, _) => _queue.Add(Rules), Changed);
        _nodes.AddHandler(NodeChanged, (old, now) => { if (!old.PodCidrs.SequenceEqual(now.PodCidrs)) NodeChanged(now); });
    }

    /// <summary>Tables are written in this order. Policies come first, because the kernel may not have the <c>raw</c> table.</summary>
    public static IReadOnlyList<string> Tables { get; } = ["mangle", "raw"];

    /// <summary>When the rules last agreed with the cluster; null before the first time.</summary>
    public DateTimeOffset? LastSynced { get; private set; }

    /// <summary>The reason why the rules are out of date, or null if the last sync succeeded.</summary>
    public string? Problem => _problem;

    public IReadOnlyList<LocalPod> LocalPods => _podPackets.Pods;

    internal PolicyGuard? Guard { get; init; }

    public static IReadOnlyList<string> TablesFor(KernelFeatures features) => features.HasSenderCheck ? Tables : ["mangle"];

    /// <summary>Runs until cancelled. The rules stay, so that policies hold while the proxy is away.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        WatchAddresses();
        await GuardAsync(await MayHavePoliciesAsync(cancellationToken), cancellationToken);
        await _podPackets.SyncAsync(cancellationToken);
        // The limits for pod packets must not wait for the API server.
        await new LoopGroup(_time).Add("pod packets", _podPackets.RunAsync).Add("policies", RunPoliciesAsync).RunAsync(cancellationToken);
    }

    public void Dispose() => _addresses.Dispose();

    private async Task RunPoliciesAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(_policies.WaitForSyncAsync(cancellationToken), _nodes.WaitForSyncAsync(cancellationToken));
        _queue.Add(Rules);
        _queue.AddAfter(Check, _options.IptablesSyncPeriod);
        await Task.WhenAll(_released.RunAsync(cancellationToken), _checks.RunAsync(cancellationToken),
            ReconcileLoop.RunAsync(_queue, 1, ReconcileAsync, _log, cancellationToken));
    }

    private async Task ReconcileAsync(string what, CancellationToken cancellationToken)
    {
        if (what == Check) await CheckAsync(cancellationToken);
        else if (what == Rules) await SyncAsync(cancellationToken);
        else if (await _checks.ConfirmLossAsync(cancellationToken)) _queue.Add(Rules);
    }

    /// <summary>Until the first write, the rules of an earlier proxy process tell whether there are policies. If they are gone, as after
    /// a reboot, there may be some.</summary>
    private async Task<bool> MayHavePoliciesAsync(CancellationToken cancellationToken)
    {
        try
        {
            var saved = SavedTable.Parse(await new ProcessIptables(_commands, _options.Families[0]).SaveAsync("mangle", cancellationToken));
            var areGone = saved.Owned.GetValueOrDefault(RuleSet.Canary) is null or [];
            var entry = saved.Owned.GetValueOrDefault(PolicyRules.Entry) ?? [];
            return areGone || entry.Exists(rule => rule.Contains(PolicyRules.SeenMark, StringComparison.Ordinal));
        }
        catch (CommandException)
        {
            return false; // the first write reports the error
        }
    }

    private async Task GuardAsync(bool isNeeded, CancellationToken cancellationToken)
    {
        _needsGuard = isNeeded;
        if (Guard is not null)
        {
            await (isNeeded ? Guard.EnableAsync(cancellationToken) : Guard.DisableAsync());
        }
    }

    /// <summary>Without it, a new pod waits until the API server knows its address.</summary>
    private void WatchAddresses()
    {
        try
        {
            _addresses.Watch(() =>
            {
                _queue.Add(Rules);
                _podPackets.RequestSync();
            });
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _log.AddressesNotWatched(e.Message);
        }
    }

    private void Changed(IKubeObject _) => _queue.Add(Rules);

    /// <summary>A new pod of this node has no connections until its rules are written, so it does not wait.</summary>
    private void PodChanged(PolicyPod pod)
    {
        if (pod.NodeName == _options.NodeName) _queue.Add(Rules);
        else _queue.AddAfter(Rules, _pause);
    }

    private void NodeChanged(KubeNode node)
    {
        if (node.Name == _options.NodeName) _queue.Add(Rules);
    }

    internal async Task SyncAsync(CancellationToken cancellationToken)
    {
        try
        {
            await WriteAsync(cancellationToken);
            _problem = null;
        }
        catch (CommandException e)
        {
            _problem = "cannot write the rules of network policies: " + e.Summary;
            throw;
        }
    }

    private async Task WriteAsync(CancellationToken cancellationToken)
    {
        var policies = _policies.Lister.List();
        var pods = policies.Count == 0 && _pods is null ? [] : await PodsAsync(cancellationToken);
        var namespaces = (_namespaces?.Lister.List() ?? []).ToDictionary(n => n.Name, n => n.Labels, StringComparer.Ordinal);

        // The pods of a node keep their addresses, and so their policies, even if somebody deletes the Node object.
        if (_nodes.Lister.Get(null, _options.NodeName) is { PodCidrs.Count: > 0 } self) _self = self;
        var (started, changed) = (_time.GetTimestamp(), 0);
        var tooLarge = new SortedSet<string>(StringComparer.Ordinal);
        List<PolicyPod> addressed = [];
        if (policies.Count == 0)
        {
            await GuardAsync(isNeeded: false, cancellationToken);
        }

        foreach (var (family, iptables) in _iptables)
        {
            var objects = new PolicyObjects(family, pods, namespaces);
            var networks = _self is null ? null : RoutePlan.PodCidrs(_self, family);
            var refused = _options.MultiTenant ? tooLarge : null;
            var rules = PolicyRules.Build(policies, objects, _options.NodeName, networks, refused, LocalPods);
            if (!_options.ServesServices) PolicyRules.IncludeIpvs(rules);
            changed += await iptables.ApplyAsync(rules, cancellationToken);
            addressed.AddRange(objects.Pods);
        }

        if (policies.Count > 0 && !_needsGuard)
        {
            await GuardAsync(isNeeded: true, cancellationToken);
        }

        _released.Update(addressed, hasPolicies: policies.Count > 0);
        if (tooLarge.Count > 0 && !tooLarge.SetEquals(_tooLarge))
            _log.PoliciesTooLarge(string.Join(", ", tooLarge), PolicyRules.MaxRulesPerNamespace, PolicyBudget.Size.Refuse(""));
        foreach (var policy in policies.Where(p => tooLarge.Contains(p.Key) && !_tooLarge.Contains(p.Key)))
            _events?.Event(policy, "Warning", "PolicyTooLarge", PolicyBudget.Size.Explain("The policy allows nothing on this node"));
        _tooLarge = tooLarge;
        LastSynced = _time.GetUtcNow();
        var took = _time.GetElapsedTime(started);
        _pause = took * ReleasedAddresses.PauseFactor;
        if (changed > 0) _log.PoliciesSynced(changed, policies.Count, took.TotalMilliseconds);
    }

    private async Task<IReadOnlyList<PolicyPod>> PodsAsync(CancellationToken cancellationToken)
    {
        if (_pods is null || _namespaces is null)
        {
            (_pods, _namespaces) = (_informers.For<Pod, PolicyPod>(PolicyPod.Of, projection: "network"), _informers.For<Namespace>());
            _pods.AddHandler(pod => { if (pod.Ip is not null) PodChanged(pod); }, (old, now) => { if (now.Differs(old)) PodChanged(now); },
                pod => { if (pod.Ip is not null) PodChanged(pod); });
            _namespaces.AddHandler(Changed, (old, now) => { if (!PolicyPod.SameLabels(old, now)) Changed(now); }, Changed);
        }
        await Task.WhenAll(_pods.WaitForSyncAsync(cancellationToken), _namespaces.WaitForSyncAsync(cancellationToken));
        var addresses = _addresses.Read();
        return [.. _pods.Lister.List()
            .Select(p => p.NodeName == _options.NodeName && addresses.TryGetValue(p.Metadata.Uid ?? "", out var ips) ? p.At(ips) : p)];
    }

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        _queue.AddAfter(Check, _options.IptablesSyncPeriod);
        _podPackets.RequestSync();
        await GuardAsync(_needsGuard, cancellationToken);
        if (!_addresses.IsWatching)
        {
            WatchAddresses();
            _queue.Add(Rules);
        }
        _checks.Request();
    }
}
