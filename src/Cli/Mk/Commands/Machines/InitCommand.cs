using System.CommandLine;
using System.Net.Sockets;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary><c>mk init</c>. On a machine that is already in the control plane, it changes the settings of the cluster.</summary>
internal sealed class InitCommand(TimeProvider time)
{
    private readonly MachineOptions _machine = new();
    private readonly NetworkOptions _networks = new();
    private readonly BackupOptions _backups = new();
    private readonly Option<string?> _podNetwork = new("--pod-network")
    {
        Description =
            "auto (default): direct routes where they work, else VXLAN; vxlan: always that; none: another CNI plugin provides it",
        HelpName = "NAME",
    };
    private readonly PoolOption _pool = new();
    private readonly DisableOption _disable = new();
    private readonly MultiTenantOption _tenants = new();
    private readonly Option<string?> _apiAddress = new(MachineApiAddress.Flag)
    {
        Description = "unused address in this machine's subnet for the API, which moves to a working machine; none removes it",
        HelpName = "IP",
    };
    private readonly Option<string?> _proxyMode =
        new("--proxy-mode") { Description = "packet filter for Services: iptables (default) or nftables", HelpName = "NAME" };
    private readonly Option<bool?> _dualStack = new("--dual-stack") { Description = "give nodes, pods and Services IPv6 addresses, too" };
    private readonly MachineRestore _restore = new();

    public static Command Build(TimeProvider time)
    {
        var init = new InitCommand(time);
        var command = new RepairingCommand("init", "Make this machine a cluster that others can join");
        command.RequiresRoot().Requires(SharedNeeds.Machines);
        Option[] options =
        [
            .. init._machine.All, .. init._networks.OfMachines, init._podNetwork, init._pool, init._proxyMode, .. init._backups.All,
            init._dualStack, init._apiAddress, init._disable, init._tenants, .. init._restore.All,
        ];
        foreach (var option in options) command.Options.Add(option);
        command.SetAction(init.RunAsync);
        return command;
    }

    private async Task RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        using var _ = Member.Lock();
        var (progress, paths) = (new Progress(Console.Error, time), _machine.Paths(result));
        await Member.FinishClearingAsync(result.Kinds, paths, progress, time, cancellationToken);
        if (MachineFolder.IsJoining(paths)) UnfinishedChange.RequireNone(paths);
        var saved = Member.Find(result.Kinds, paths, time)?.RequireControlPlane();
        var isRestore = _restore.IsGiven(result, saved);
        Option[] fixedByBackup = [.. _networks.OfMachines.Take(2), _podNetwork, _proxyMode, _dualStack, _tenants];
        if (isRestore && Array.Find(fixedByBackup, option => result.GetResult(option) is not null) is { } given)
            throw new CommandException($"{given.Name} cannot be combined with --restore: the cluster keeps what it had");
        if (isRestore && result.GetValue(_apiAddress) is "none")
            throw new CommandException("--api-address none cannot be combined with --restore; afterwards, run: mk init --api-address none");
        if (isRestore && result.GetValue(_disable) is ["none"])
            throw new CommandException("--disable none cannot be combined with --restore; afterwards, run: mk init --disable none");
        if (isRestore) RequireNoRemoval(result);
        var spec = saved is null ? await NewAsync(result, paths, cancellationToken)
            : Change(result, saved.Cluster.Spec.On(saved.Machine with { Address = _machine.Address(result) ?? saved.Machine.Address }));
        MachineNetwork.CheckPool(spec.Machine!.LoadBalancerPool);
        var member = new Member(new LocalCluster(result.Kinds.Of(spec), spec, paths, time)
        {
            Timeout = _machine.Timeout(result),
            User = await SudoUser.FindAsync(cancellationToken),
        }, time);
        await new FlagChange(member.Cluster, saved?.Cluster.Spec, progress).CheckAsync(cancellationToken);
        new DroppedSettings(result, progress).ReportFlags(saved?.Cluster.Spec ?? spec, spec);
        await Console.Out.WriteLineAsync(saved is null ? await CreateAsync(result, member, progress, cancellationToken)
            : isRestore ? await StartAsync(result, member.With(saved.Cluster.Spec with { ComponentFlags = spec.ComponentFlags }), progress,
                cancellationToken)
            : await ChangeAsync(result, member.With(saved.Cluster.Spec), progress, cancellationToken), CancellationToken.None);
    }

    /// <summary>The lists of a backup are not known yet when the options are applied, so they can only get more entries.</summary>
    private void RequireNoRemoval(ParseResult result)
    {
        foreach (var option in _networks.OfMachines.OfType<Option<string[]>>().Append(_pool).Append(_disable))
        {
            var removal = ListChange.Split(result.GetValue(option)).Find(ListChange.IsRemoval);
            if (removal is not null)
                throw new CommandException($"{option.Name} {removal} cannot be combined with --restore; give it to `mk init` afterwards");
        }
    }

    private async Task<ClusterSpec> NewAsync(ParseResult result, ClusterPaths paths, CancellationToken cancellationToken)
    {
        MachineFolder.RequireUnused(paths);
        var spec = _machine.New(result, isControlPlane: true, DefaultRoute.SourceAddress(AddressFamily.InterNetwork));
        // A restored cluster keeps what it had.
        spec = Apply(result, spec.On(spec.Machine! with { LoadBalancersOnNodes = !_restore.IsGiven(result, null) }));
        var kind = result.Kinds.Of(spec);
        return await kind.Lifecycle.AdaptAsync(kind.PlanOf(spec), _networks.Given(result), cancellationToken);
    }

    private ClusterSpec Apply(ParseResult result, ClusterSpec spec)
    {
        spec = spec with { DualStack = result.GetValue(_dualStack) ?? spec.DualStack };
        spec = _networks.Apply(result, _machine.Apply(result, spec)) with { ProxyMode = result.GetValue(_proxyMode) ?? spec.ProxyMode };
        var machine = _pool.Apply(result, spec.Machine!);
        return _disable.Apply(result, _tenants.Apply(result, spec)).On(machine with
        {
            PodNetwork = result.GetValue(_podNetwork) ?? machine.PodNetwork,
            ApiAddress = result.GetValue(_apiAddress) switch { null => machine.ApiAddress, "none" => null, var address => address },
            Backups = _backups.Apply(result, machine.Backups),
        });
    }

    private ClusterSpec Change(ParseResult result, ClusterSpec saved)
    {
        var spec = Apply(result, saved);
        if (spec.DualStack != saved.DualStack)
            throw new CommandException($"dual stack cannot be switched {(spec.DualStack ? "on" : "off")} in a cluster that exists");
        if (spec.Machine!.PodNetwork is "auto" or "vxlan" or "none")
            PodNetworkSetup.RequireChangeable(saved.Machine!.PodNetwork, spec.Machine.PodNetwork);
        return (spec.PodCidr, spec.ServiceCidr) == (saved.PodCidr, saved.ServiceCidr) ? spec
            : throw new CommandException($"the networks of pods ({saved.PodCidr}) and Services ({saved.ServiceCidr}) cannot be changed");
    }

    /// <returns>What to print.</returns>
    private async Task<string> CreateAsync(ParseResult result, Member member, Progress progress, CancellationToken cancellationToken)
    {
        await MachineApiAddress.RequireFreeAsync(member.Machine, null, cancellationToken);
        var bucket = await _backups.CheckAsync(result, member.Paths, mustBeEmpty: !_restore.IsGiven(result, null), cancellationToken);
        await new MachineStarter(member.Cluster, progress, time).PrepareAsync(cancellationToken);
        if (_restore.IsGiven(result, null))
        {
            member = await _restore.RunAsync(result, _backups, member, bucket, progress, time, cancellationToken);
        }
        else
        {
            new KeptData(member.Paths).SetAside(null, progress);
            MachineFolder.Create(member.Cluster);
            bucket?.Save(member.Paths);
        }

        return await StartAsync(result, member, progress, cancellationToken);
    }

    private async Task<string> StartAsync(ParseResult result, Member member, Progress progress, CancellationToken cancellationToken)
    {
        await new FlagChange(member.Cluster, null, progress)
            .RunAsync(cluster => cluster.Kind.Lifecycle.StartAsync(cluster, progress, cancellationToken), cancellationToken);
        await WaitForApiAddressAsync(result, member, progress, cancellationToken);
        return await JoinHints.OfInitAsync(member, progress, time, cancellationToken);
    }

    /// <summary>Starts the machine as it is, and then applies the options to the cluster's settings, which may be newer than its own.
    /// </summary>
    /// <returns>What to print. If nothing has changed, that is what a new cluster gets, because the first run may not have ended.</returns>
    private async Task<string> ChangeAsync(ParseResult result, Member member, Progress progress, CancellationToken cancellationToken)
    {
        var address = member.Machine.Address;
        member = await new MachineMove(member, progress, time).RunAsync(_machine.Address(result), cancellationToken);
        UnfinishedChange.RequireNone(member.Paths);
        var wanted = Change(result, member.Cluster.Spec);
        var hasNewFlags = Component.All.Any(component => component.Differs(member.Cluster.Spec, wanted));
        member = await new MachineFlags(member, progress, time).StartNodeAsync(wanted, cancellationToken);
        await using var admin = member.Cluster.ConnectPatiently();
        var record = (await ClusterRecord.FindAsync(admin, cancellationToken))!;
        var changed = member.With(Change(result, record.Settings.ApplyTo(member.Cluster.Spec)));
        await JoinChecks.RequireFreeNamesAsync(admin, record, changed.Machine.TlsSans, cancellationToken);
        if (changed.Machine.ApiAddress != record.Settings.ApiAddress)
            await MachineApiAddress.RequireFreeAsync(changed.Machine, admin, cancellationToken);
        var bucket = await _backups.CheckAsync(result, member.Paths, mustBeEmpty: false, cancellationToken);
        var upgrade = new MachineUpgrade(member, changed, progress, time);
        await upgrade.CheckAsync(isNewPackage: false, cancellationToken);
        new DroppedSettings(result, progress).ReportLists(record.Settings.ApplyTo(member.Cluster.Spec), changed.Cluster.Spec);
        if (result.GetValue(_podNetwork) is not null)
            await new PodNetworkSetup(changed.Cluster, progress, time).ChangeAsync(admin, record.Settings, cancellationToken);
        bucket?.Save(member.Paths);
        changed.RequireBucketCredentials();
        var restarted = await upgrade.RunAsync(isNewPackage: false, cancellationToken);
        // This comes last: the agent reacts to it, and must find the new spec.
        var settings = ClusterSettings.Of(changed.Cluster.Spec, member.Paths) with { Version = record.Settings.Version };
        await ClusterRecord.PublishAsync(admin, settings, cancellationToken);
        await new MachineStarter(changed.Cluster, progress, time).WaitUntilUsableAsync(cancellationToken);
        await WaitForApiAddressAsync(result, changed, progress, cancellationToken);
        // The pod network restarts this machine's proxy only to keep its flag current. The other proxies follow without that.
        if (member.Machine.PodNetwork != settings.PodNetwork && restarted > 0) restarted--;
        var before = record.Settings with { PodNetwork = settings.PodNetwork };
        var needsRestarts = restarted > 0
            || (before with { TlsSans = settings.TlsSans, ApiAddress = settings.ApiAddress }).ToJson() != settings.ToJson();
        var isSame = restarted == 0 && settings.ToJson() == before.ToJson();
        if (isSame && address == member.Machine.Address && record.Settings.PodNetwork != settings.PodNetwork)
            return $"\nThe cluster's pod network is now {settings.PodNetwork}.";
        if (isSame && hasNewFlags) return $"\nThe flags are changed on {member.Machine.Name}. Other machines keep their own.";
        return address != member.Machine.Address || isSame
            ? await JoinHints.OfInitAsync(changed, progress, time, cancellationToken)
            : JoinHints.OfChange(changed, hasNewBucket: bucket is not null, needsRestarts);
    }

    private Task WaitForApiAddressAsync(ParseResult result, Member member, Progress progress, CancellationToken cancellationToken) =>
        result.GetValue(_apiAddress) is null or "none" ? Task.CompletedTask
            : progress.StepAsync("API address", () => MachineApiAddress.WaitAsync(member.Cluster, time, cancellationToken),
                $"{member.Machine.ApiAddress} responds");
}
