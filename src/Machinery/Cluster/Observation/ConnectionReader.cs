using System.Globalization;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation;

/// <summary>Finds out which processes have TCP connections to which others, from the kernel's tables in /proc.</summary>
internal sealed class ConnectionReader(LocalCluster cluster)
{
    private const string Established = "01";

    private readonly IClusterMonitor _monitor = cluster.Monitor;

    public IReadOnlyList<Connection> Read(IEnumerable<ProcessStatus> processes) =>
    [
        .. processes.Where(p => p.Pid is not null).GroupBy(p => p.Process.NetworkNamespace).SelectMany(g => OfNamespace([.. g]))
            .GroupBy(c => c).Select(c => new Connection(c.Key.From, c.Key.To, c.Count())),
    ];

    /// <summary>The process of a machine that listens on a port; null if the console draws no connections to it.</summary>
    public static ProcessKind? KindAt(int port) => port switch
    {
        ControlPlaneAddresses.StoreClientPort or ControlPlaneAddresses.StorePeerPort => ProcessKind.Store,
        ClusterNetwork.LoadBalancerPort => ProcessKind.ApiServer,
        MachineSpec.BalancerPort => ProcessKind.LoadBalancer,
        _ => null,
    };

    /// <summary>Processes of a network namespace share a table, in which a connection is known by the inode of its socket.</summary>
    private IEnumerable<(string From, string To)> OfNamespace(List<ProcessStatus> processes)
    {
        var targets = new Dictionary<string, string>();
        foreach (var table in new[] { "tcp", "tcp6" })
            foreach (var (inode, address, port) in Entries($"/proc/{processes[0].Pid}/net/{table}"))
                if (_monitor.ConnectionTarget(address, port) is { } target) targets[inode] = target;
        return processes
            .SelectMany(p => Sockets(p.Pid!.Value).Where(targets.ContainsKey).Select(s => (From: p.Process.Name, To: targets[s])))
            .Where(c => c.From != c.To);
    }

    private static IEnumerable<(string Inode, string Address, int Port)> Entries(string table)
    {
        foreach (var line in Lines(table).Skip(1))
        {
            var fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (fields.Length < 10 || fields[3] != Established) continue;
            var remote = fields[2].Split(':');
            yield return (fields[9], Address(remote[0]), int.Parse(remote[1], NumberStyles.HexNumber, CultureInfo.InvariantCulture));
        }
    }

    /// <summary>The kernel prints addresses as hexadecimal numbers in the order of the processor. The last four bytes of an IPv6 address
    /// are the IPv4 address that it stands for.</summary>
    internal static string Address(string hexadecimal)
    {
        var bytes = Convert.FromHexString(hexadecimal.AsSpan(hexadecimal.Length - 8));
        return string.Create(CultureInfo.InvariantCulture, $"{bytes[3]}.{bytes[2]}.{bytes[1]}.{bytes[0]}");
    }

    private static IEnumerable<string> Sockets(int pid)
    {
        try
        {
            return [.. Directory.EnumerateFiles($"/proc/{pid}/fd").Select(f => new FileInfo(f).LinkTarget)
                .Where(t => t?.StartsWith("socket:[", StringComparison.Ordinal) == true).Select(t => t![8..^1])];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private static string[] Lines(string file)
    {
        try
        {
            return File.ReadAllLines(file);
        }
        catch (IOException)
        {
            return [];
        }
    }
}
