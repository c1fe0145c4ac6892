using System.CommandLine;
using System.Net;
using System.Net.NetworkInformation;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary>The options of <c>mk init</c> and <c>mk join</c> that describe this machine.</summary>
internal sealed class MachineOptions
{
    private readonly Option<string?> _name = new("--name", "--node-name")
    {
        Description = "name of this machine's node (default: its host name, or the name that its kept volumes belong to)",
        HelpName = "NAME",
    };
    private readonly Option<string?> _address = new("--address", "--node-ip")
    {
        Description = "IPv4 address at which the other machines reach this one (default: that of the route to them); "
            + "another one moves the only machine of a control plane. With dual stack, an IPv6 address can follow after a comma",
        HelpName = "IP",
    };
    private readonly Option<string[]> _external = new("--node-external-ip")
    {
        Description = "address at which clients reach this machine, which load balancers and Ingresses publish; none removes it",
        HelpName = "IP",
    };
    private readonly Option<string[]> _names = new("--tls-san")
    {
        Description = "further name or address at which clients reach the API servers; can be repeated",
        HelpName = "NAME",
    };
    private readonly Option<string?> _resolvConf =
        new("--resolv-conf") { Description = "file with the name servers for pods (default: those of this machine)", HelpName = "FILE" };
    private readonly Option<int?> _console = new("--console-port")
    {
        Description = "port of the console on 127.0.0.1, on the control plane; 0 for no console (default 8080)",
        HelpName = "PORT",
    };
    private readonly Option<string?> _runtime = new(ExternalRuntime.Option)
    {
        Description = "socket of a CRI-O or containerd that you run yourself, such as unix:///run/crio/crio.sock (default: mk runs one)",
        HelpName = "SOCKET",
    };
    private readonly ComponentOptions _components = new();
    private readonly ConfigOption _config = new();
    private readonly TimeoutOption _timeout = new("each of the API, the node and the add-ons", LocalCluster.DefaultTimeout);

    public Option<string?> State { get; } = StateOption.Create();

    /// <summary>A simulated cluster of the user is not in the way of a new machine.</summary>
    public ClusterPaths Paths(ParseResult result) => ClusterPaths.Named(result.GetValue(State)) ?? DefaultFolders.Current().Real;

    public IEnumerable<Option> All =>
        [_name, _address, _external, _names, _resolvConf, _console, _runtime, .. _components.All, _config, _timeout, State];

    public string? Address(ParseResult result) => result.GetValue(_address)?.Split(',')[0];

    public TimeSpan Timeout(ParseResult result) => _timeout.Read(result);

    /// <summary>The spec of a machine that is in no cluster yet.</summary>
    /// <param name="address">Its address, unless the user names one; null if there is no route to take it from.</param>
    public ClusterSpec New(ParseResult result, bool isControlPlane, string? address) => new ClusterSpec().On(new MachineSpec
    {
        Name = result.GetValue(_name) ?? new KeptData(Paths(result)).FormerName ?? Dns.GetHostName().ToLowerInvariant(),
        AddressV6 = AddressV6(result),
        Address = Address(result) ?? (address is null || IPAddress.IsLoopback(IPAddress.Parse(address))
            ? throw new CommandException("cannot tell at which address the other machines reach this one; name it with --address")
            : address),
        IsControlPlane = isControlPlane,
        Supervisor = SystemdUnits.IsAvailable ? "systemd" : "shell",
        Version = Member.Version,
        KubeReserved = MachineReservation.For(isControlPlane, new Quantity(NodeSizeOptions.MachineMemory()).Value),
        RuntimeEndpoint = RuntimeEndpoint(result),
    });

    /// <exception cref="CommandException">An option does not apply to this machine, or would change what cannot be changed.</exception>
    public ClusterSpec Apply(ParseResult result, ClusterSpec spec)
    {
        var machine = spec.Machine!;
        RequireSame(result, _name, machine.Name);
        if (Address(result) is { } address && address != machine.Address)
            throw new CommandException($"--address cannot be changed from {machine.Address} to {address} while this machine is in the "
                + "cluster; run `mk reset`, which keeps the volumes, and join again");
        if (RuntimeEndpoint(result) is { } endpoint && endpoint != machine.RuntimeEndpoint)
            throw new CommandException($"{_runtime.Name} cannot be changed while this machine is in the cluster; "
                + "run `mk leave`, which keeps the volumes, and join again");
        if (!machine.IsControlPlane && Array.Find<Option>([_names, _console], o => result.GetResult(o) is { Implicit: false }) is { } given)
            throw new CommandException($"{given.Name} is for the machines of the control plane");
        var resolvConf = result.GetValue(_resolvConf) is { } file ? RequireNameServers(file) : machine.ResolvConf;
        if (result.GetValue(_console) is { } port and not 0 && port != spec.ConsolePort) RequireFree(port);
        var names = (result.GetValue(_names) ?? []).SelectMany(list => list.Split(',')).Select(name => name.ToLowerInvariant());
        return _components.Apply(result, spec with { ConsolePort = result.GetValue(_console) ?? spec.ConsolePort }, machine.KubeReserved)
            .On(machine with
            {
                ResolvConf = resolvConf,
                TlsSans = [.. machine.TlsSans.Union(names)],
                AddressV6 = AddressV6(result) ?? (spec.DualStack ? MachineNetwork.CurrentAddressV6(machine) : machine.AddressV6),
                ExternalAddresses = ListChange.Split(result.GetValue(_external)) switch
                {
                    [] => machine.ExternalAddresses,
                    ["none"] => null,
                    var addresses => string.Join(',', addresses),
                },
            });
    }

    private string? AddressV6(ParseResult result) => result.GetValue(_address)?.Split(',', 2).ElementAtOrDefault(1);

    private string? RuntimeEndpoint(ParseResult result) => result.GetValue(_runtime) is { } text ? ExternalRuntime.EndpointOf(text) : null;

    /// <returns>Its full path.</returns>
    internal static string RequireNameServers(string file) =>
        !File.Exists(file) ? throw new CommandException($"--resolv-conf: there is no file \"{file}\"")
        : File.ReadLines(file).Any(line => line.TrimStart().StartsWith("nameserver", StringComparison.Ordinal)) ? Path.GetFullPath(file)
        : throw new CommandException($"--resolv-conf: {file} has no line that starts with \"nameserver\"");

    internal static void RequireFree(int consolePort)
    {
        if (consolePort == MachineSpec.BalancerPort
            || MachinePorts.All.Any(p => p is { Protocol: "tcp", IsListener: true } && p.First == consolePort)
            || IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(listener => listener.Port == consolePort))
            throw new CommandException($"--console-port {consolePort} is in use, or the cluster needs it; choose another");
    }

    /// <exception cref="CommandException">The option has another value.</exception>
    private static void RequireSame(ParseResult result, Option<string?> option, string value)
    {
        if (result.GetValue(option) is { } given && given != value)
            throw new CommandException($"{option.Name} cannot be changed from {value} to {given} while this machine is in the cluster");
    }
}
