using System.Net;
using System.Net.Sockets;

namespace MiniKube.Machinery.Cluster.Network;

/// <summary>A resolver configuration, as in <c>/etc/resolv.conf</c>.</summary>
internal sealed class NameServers(string text)
{
    private const string MachineFile = "/etc/resolv.conf";

    private readonly string[][] _lines =
        [.. text.Split('\n').Select(l => l.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))];

    /// <summary>Without any, the C library asks 127.0.0.1.</summary>
    public IReadOnlyList<IPAddress> Addresses =>
    [
        .. _lines.Where(words => words is ["nameserver", _, ..]).Select(words => IPAddress.TryParse(words[1], out var a) ? a : null)
            .OfType<IPAddress>().DefaultIfEmpty(IPAddress.Loopback),
    ];

    /// <summary>Whether pods need the cluster's resolver to ask one of the servers.</summary>
    public bool NeedResolver => !Addresses.All(IsReachableFromPods);

    /// <summary>Those that nodes ask in their own network namespace, where nothing listens.</summary>
    public IEnumerable<IPAddress> OnLoopback =>
        Addresses.Where(a => a.AddressFamily == AddressFamily.InterNetwork && IPAddress.IsLoopback(a));

    public static NameServers Read() => new(File.Exists(MachineFile) ? File.ReadAllText(MachineFile) : "");

    /// <summary>The way out of the machine is for IPv4 only.</summary>
    public static bool IsReachableFromPods(IPAddress server) =>
        server.AddressFamily == AddressFamily.InterNetwork && !IPAddress.IsLoopback(server);

    /// <summary>The same search domains and options, with another server.</summary>
    public string With(string server) => $"nameserver {server}\n"
        + string.Concat(_lines.Where(words => words is ["search" or "domain" or "options", _, ..]).Select(w => string.Join(' ', w) + "\n"));
}
