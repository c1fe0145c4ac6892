using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation.Machines;

/// <summary>The processes of other machines. Their names appear in the commands that an administrator is told to run, so they are derived
/// from the name of the Node, and not taken from a report.</summary>
internal static class MachineProcesses
{
    /// <summary>The state of a process that nobody reports on, and that does not seem to run.</summary>
    public const string Unreachable = ProcessStatus.UnreachableState;

    /// <summary>The state of a process that nobody reports on, but that seems to run.</summary>
    public const string Unknown = ProcessStatus.UnknownState;

    private const int KubeletPort = 10250;
    private const int MaxText = 500;
    private static readonly TimeSpan PortLimit = TimeSpan.FromSeconds(1.5);

    private static readonly Part[] Parts =
    [
        new(ProcessKind.Store, "store", OfControlPlane: true, Port: ControlPlaneAddresses.StoreClientPort),
        new(ProcessKind.ApiServer, "apiserver", OfControlPlane: true, Port: ClusterNetwork.LoadBalancerPort),
        new(ProcessKind.ControllerManager, "controller-manager", OfControlPlane: true),
        new(ProcessKind.CloudControllerManager, "cloud-controller-manager", OfControlPlane: true, IsOptional: true),
        new(ProcessKind.Scheduler, "scheduler", OfControlPlane: true),
        new(ProcessKind.Console, "console", OfControlPlane: true, IsOptional: true),
        new(ProcessKind.Containerd, "containerd"),
        new(ProcessKind.LoadBalancer, "haproxy"),
        new(ProcessKind.Resolver, "resolver", IsOptional: true),
        new(ProcessKind.Agent, "agent"),
        new(ProcessKind.Kubelet, "kubelet", Port: KubeletPort),
        new(ProcessKind.Proxy, "proxy"),
    ];

    public static bool IsOf(string machine, string process) => Array.Exists(Parts, p => p.NameOn(machine) == process);

    /// <summary>What a machine has reported. Kinds of process that it cannot have are left out.</summary>
    public static List<ProcessStatus> Reported(KnownMachine machine, IEnumerable<ProcessReport?> reports) =>
    [
        .. from report in reports.OfType<ProcessReport>().DistinctBy(r => r.Kind)
           from part in PartsOf(machine)
           where part.Kind == report.Kind
           select part.On(machine, report.State is "running" or "paused" or "stopped" or "absent" ? report.State : "failed", report.Address)
               with
           {
               Role = LongText.Shorten(report.Role, MaxText),
               Reason = LongText.Shorten(report.Reason, MaxText),
               LastFailure = LongText.Shorten(report.LastFailure, MaxText),
               Faults = [.. report.Faults.Where(f => f is not null)],
               Numbers = report.Numbers.Where(n => double.IsFinite(n.Value)).ToDictionary(),
               Pid = report.Pid,
               Restarts = report.Restarts,
               StateSince = report.StateSince,
               Uptime = report.Uptime,
               CpuPercent = report.CpuPercent is >= 0 and < int.MaxValue ? report.CpuPercent : null,
               ResidentBytes = report.ResidentBytes is >= 0 and < 1L << 50 ? report.ResidentBytes : null,
               ProportionalBytes = report.ProportionalBytes is >= 0 and < 1L << 50 ? report.ProportionalBytes : null,
           },
    ];

    /// <summary>The processes of a machine whose agent does not respond. That does not mean that the others are down, so their ports are
    /// tried.</summary>
    public static async Task<List<ProcessStatus>> GuessAsync(KnownMachine machine, CancellationToken cancellationToken)
    {
        var ports = PartsOf(machine).Select(p => p.Port).Where(port => port > 0).ToList();
        var open = await Task.WhenAll(ports.Select(port => IsOpenAsync(machine.Address, port, cancellationToken))).ConfigureAwait(false);
        return Guess(machine, [.. ports.Where((_, i) => open[i])]);
    }

    internal static List<ProcessStatus> Guess(KnownMachine machine, HashSet<int> openPorts) =>
    [
        .. from part in PartsOf(machine)
           where !part.IsOptional
           let seemsToRun = part.Port > 0 ? openPorts.Contains(part.Port) : part.Kind != ProcessKind.Agent && openPorts.Count > 0
           select part.On(machine, seemsToRun ? Unknown : Unreachable, "") with { Reason = seemsToRun ? "" : "no response" },
    ];

    /// <summary>The connections of all machines, with the names of the processes that they lead to.</summary>
    public static List<Connection> Connections(IReadOnlyList<MachineStatus> machines) =>
    [
        .. from machine in machines
           from connection in machine.Connections
           let target = IPEndPoint.TryParse(connection.To, out var address) ? Listener(machines, machine, address) : null
           where target is not null && target != connection.From
           select connection with { To = target },
    ];

    private static string? Listener(IReadOnlyList<MachineStatus> machines, MachineStatus own, IPEndPoint address) =>
        (IPAddress.IsLoopback(address.Address) ? own : machines.FirstOrDefault(m => m.Machine.Address == address.Address.ToString()))
            ?.Processes.FirstOrDefault(p => p.Process.Kind == ConnectionReader.KindAt(address.Port))?.Process.Name;

    private static IEnumerable<Part> PartsOf(KnownMachine machine) => Parts.Where(p => machine.IsControlPlane || !p.OfControlPlane);

    private static async Task<bool> IsOpenAsync(string address, int port, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(PortLimit);
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(IPAddress.Parse(address), port, limit.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return false;
        }
    }

    /// <param name="Port">One that other machines can connect to; 0 for none.</param>
    private sealed record Part(ProcessKind Kind, string Prefix, bool OfControlPlane = false, bool IsOptional = false, int Port = 0)
    {
        public string NameOn(string machine) => $"{Prefix}-{machine}";

        public ProcessStatus On(KnownMachine machine, string state, string address) => new()
        {
            Process = new ProcessSpec
            {
                Name = NameOn(machine.Name),
                Kind = Kind,
                FileName = "",
                Arguments = [],
                LogFile = "",
                Address = LongText.Shorten(address, MaxText),
            },
            State = state,
            Machine = machine.Name,
            IsRemote = true,
        };
    }
}
