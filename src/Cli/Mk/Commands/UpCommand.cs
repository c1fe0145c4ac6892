using System.CommandLine;
using MiniKube.Cli.Mk.Commands.Simulated;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk up</c>.</summary>
public sealed class UpCommand
{
    private readonly Option<int?> _nodes = Count("--nodes", $"number of worker nodes; with --simulated up to {SimulationSpec.MaxNodes}", 3);
    private readonly Option<int?> _stores = Count("--stores", "number of store members: 1, 3 or 5; can be raised later", 3);
    private readonly Option<int?> _apiServers = Count("--apiservers", "number of API servers behind the load balancer", 2);
    private readonly Option<int?> _schedulers = Count("--schedulers", "number of schedulers, of which one leads", 2);
    private readonly Option<int?> _managers = Count("--controller-managers", "number of controller managers, of which one leads", 2);
    private readonly Option<int?> _cloudManagers =
        Count("--cloud-controller-managers", "number of cloud controller managers; 0 for no load balancers", 1);
    private readonly Option<string?> _layout = new("--layout")
    {
        Description = "processes (default): the control plane runs on this machine; "
            + "kubeadm: it runs as static pods, with one process of each kind on as many nodes as there are stores",
        HelpName = "NAME",
    };
    private readonly Option<bool?> _dualStack = new("--dual-stack") { Description = "give nodes, pods and Services IPv6 addresses, too" };
    private readonly Option<string?> _proxyMode =
        new("--proxy-mode") { Description = "packet filter for Services: iptables (default) or nftables", HelpName = "NAME" };
    private readonly Option<bool?> _tracing = new("--tracing") { Description = "record changes for `mk trace` (default true)" };

    private readonly Option<int?> _console =
        new("--console-port")
        {
            Description = "port of the console on 127.0.0.1; 0 for no console (default 8080, or with --simulated a free one)",
            HelpName = "PORT",
        };

    /// <summary>For deploy/compose/console, not for users.</summary>
    private readonly Option<string?> _containers = new("--container-network") { Hidden = true };

    private readonly NetworkOptions _networks = new();
    private readonly NodeSizeOptions _size = new();
    private readonly DisableOption _disable = new();
    private readonly MultiTenantOption _tenants = new();
    private readonly ComponentOptions _components = new();
    private readonly SimulatedOptions _simulated;
    private readonly ConfigOption _config = new();
    private readonly TimeoutOption _timeout = new("each of the API, the nodes and the add-ons", LocalCluster.DefaultTimeout);
    private readonly Option<string?> _state = StateOption.Create();

    public UpCommand() => _simulated = new SimulatedOptions(_components);

    public static Command Build(TimeProvider time)
    {
        var up = new UpCommand();
        var command = new Command("up", "Start a local cluster, or whatever part of it is not running")
        {
            up._nodes, up._stores, up._apiServers, up._schedulers, up._managers, up._cloudManagers, up._layout, up._dualStack,
            up._proxyMode, up._tracing, up._console, up._containers,
        };
        command.RequiresRoot().WorksEverywhere();
        Option[] options =
        [
            .. up._size.All, .. up._networks.All, up._disable, up._tenants, .. up._components.All, .. up._simulated.All, up._config,
            up._timeout, up._state,
        ];
        foreach (var option in options) command.Options.Add(option);
        command.SetAction((result, cancellationToken) => up.RunAsync(result, time, cancellationToken));
        return command;
    }

    private async Task RunAsync(ParseResult result, TimeProvider time, CancellationToken cancellationToken)
    {
        var progress = new Progress(Console.Error, time);
        var paths = ClusterChoice.PathsOf(result, result.GetValue(_state));
        var saved = ClusterSpec.Load(paths);
        if (IsSimulated(result, saved, paths))
        {
            await StartSimulatedAsync(result, saved, paths, progress, time, cancellationToken);
            return;
        }

        _simulated.RequireUnused(result);
        if (saved is { Machine: not null })
        {
            await StartMachineAsync(result, saved, paths, progress, time, cancellationToken);
            return;
        }

        // A wipe would delete the files in a folder such as logs. The folders of containers are prepared before the first start.
        if (saved is null && result.GetValue(_containers) is null) MachineFolder.RequireUnused(paths);

        // The flags change the saved spec, or the default one. The spec decides the kind of cluster, and the kind makes the plan.
        var wanted = _components.Apply(result, _size.Apply(result, Apply(result, Defaults(result, saved)), isNew: saved is null));
        var kind = result.Kinds.Of(wanted);
        var givenNetworks = saved is null ? _networks.Given(result) : null;
        var spec = await kind.Lifecycle.AdaptAsync(kind.PlanOf(StoreGrowth.Plan(wanted, saved)), givenNetworks, cancellationToken);
        var user = await SudoUser.FindAsync(cancellationToken);
        var cluster = new LocalCluster(kind, spec, paths, time) { Timeout = _timeout.Read(result), User = user };

        // ClusterStarter.RunAsync has the steps of the start. If it fails with new flags for components, they are taken back.
        var flags = new FlagChange(cluster, saved, progress);
        await flags.CheckAsync(cancellationToken);
        new DroppedSettings(result, progress).Report(saved ?? spec, spec);
        await Mysteries.MysteryRunner.PrepareUpAsync(result.Kinds, paths, progress, time, cancellationToken);
        await flags.RunAsync(planned => kind.Lifecycle.StartAsync(planned, progress, cancellationToken), cancellationToken);
        await new StoreGrowth(cluster, progress, time).RunAsync(cancellationToken);

        // The user gets a context for kubectl, and is told what runs where.
        var context = user is null ? null : await new UserKubeconfig(user, paths, progress).AddAsync(cancellationToken);
        var processes = await cluster.Monitor.ReadStatusAsync(TimeSpan.Zero, cancellationToken);
        await Console.Out.WriteAsync("\n" + StatusTable.Placement(processes), CancellationToken.None);
        await Console.Out.WriteLineAsync($"\nThe cluster {UpHints.Verdict(progress)} "
            + cluster.Kind.Commands().NextSteps(cluster, context), CancellationToken.None);
        if (ConsoleProcess.Url(cluster.Spec, paths) is { } url)
            await Console.Out.WriteLineAsync($"\nTo see it, and to break it, open the console:\n  {url}", CancellationToken.None);
    }

    /// <exception cref="CommandException">The folder has the other kind of cluster than <c>--simulated</c> asks for.</exception>
    private static bool IsSimulated(ParseResult result, ClusterSpec? saved, ClusterPaths paths)
    {
        var (asked, isSaved) = (ClusterChoice.Asked(result), saved?.Simulation is not null);
        return saved is null || asked is null || asked == isSaved ? asked ?? isSaved
            : throw new CommandException($"--simulated{(isSaved ? "=false" : "")} does not apply to {paths.Root}, "
                + $"which has a {(isSaved ? "simulated" : "real")} cluster; choose another folder with --state");
    }

    private Task StartSimulatedAsync(ParseResult result, ClusterSpec? saved, ClusterPaths paths, Progress progress, TimeProvider time,
        CancellationToken cancellationToken)
    {
        var others = result.CommandResult.Command.Options
            .Except([_nodes, _console, _tenants, _config, _timeout, _state, .. _simulated.All, .. _simulated.OfComponents]);
        if (others.FirstOrDefault(o => result.GetResult(o) is { Implicit: false }) is { } given)
            throw new CommandException($"{given.Name} does not apply to a simulated cluster, which is one process without containers or "
                + "networks; leave it out, or start a real cluster with --simulated=false");
        if (saved is not null)
        {
            var wanted = Change(saved);
            result.Kinds.PlanOf(wanted).Validate();
            new DroppedSettings(result, progress).Report(saved, wanted);
        }

        var up = new SimulatedUp(result.Kinds, paths, result.GetValue(_console), _timeout.Read(result), progress, time);
        return up.RunAsync(Change, cancellationToken);

        ClusterSpec Change(ClusterSpec spec) => Apply(result, spec) with { Simulation = _simulated.Apply(result, spec.Simulation!) };
    }

    private async Task StartMachineAsync(ParseResult result, ClusterSpec spec, ClusterPaths paths, Progress progress, TimeProvider time,
        CancellationToken cancellationToken)
    {
        if (result.CommandResult.Command.Options.Except([_config, _timeout, _state, .. _simulated.All])
            .FirstOrDefault(o => result.GetResult(o) is { Implicit: false }) is { } given)
            throw new CommandException($"{given.Name} does not apply, because this machine is in a cluster of mk init; "
                + "add machines with `mk join`, and change settings with `mk init`");
        var user = await SudoUser.FindAsync(cancellationToken);
        var cluster = new LocalCluster(result.Kinds.Of(spec), spec, paths, time) { Timeout = _timeout.Read(result), User = user };
        await Machines.UpgradeCommand.StartAsync(new Machines.Member(cluster, time), progress, cancellationToken);
    }

    private ClusterSpec Defaults(ParseResult result, ClusterSpec? saved)
    {
        var spec = Apply(result, saved ?? new ClusterSpec { StoreToken = Guid.NewGuid().ToString("N") });
        return result.Kinds.Of(spec).Commands().WithDefaults(spec, saved);
    }

    private ClusterSpec Apply(ParseResult result, ClusterSpec spec) => _disable.Apply(result, _networks.Apply(result, spec)) with
    {
        Nodes = result.GetValue(_nodes) ?? spec.Nodes,
        Stores = result.GetValue(_stores) ?? spec.Stores,
        ApiServers = result.GetValue(_apiServers) ?? spec.ApiServers,
        Schedulers = result.GetValue(_schedulers) ?? spec.Schedulers,
        ControllerManagers = result.GetValue(_managers) ?? spec.ControllerManagers,
        CloudControllerManagers = result.GetValue(_cloudManagers) ?? spec.CloudControllerManagers,
        Layout = result.GetValue(_layout) ?? spec.Layout,
        DualStack = result.GetValue(_dualStack) ?? spec.DualStack,
        ProxyMode = result.GetValue(_proxyMode) ?? spec.ProxyMode,
        MultiTenant = _tenants.Apply(result, spec).MultiTenant,
        Tracing = result.GetValue(_tracing) ?? spec.Tracing,
        ConsolePort = result.GetValue(_console) ?? spec.ConsolePort,
        ContainerNetwork = result.GetValue(_containers) ?? spec.ContainerNetwork,
    };

    private static Option<int?> Count(string name, string description, int value) =>
        new(name) { Description = $"{description} (default {value})", HelpName = "N" };
}
