using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Network;

/// <param name="User">Who uses it, for messages: <c>the device podman1</c>.</param>
internal sealed record UsedNetwork(IPNetwork Network, string User);

/// <summary>The IPv4 networks that this machine uses for other things than a cluster of ours.</summary>
internal static partial class NetworksInUse
{
    /// <summary>VPNs replace the default route by two or more large ones, which say nothing about the addresses in use.</summary>
    private const int MinPrefixLength = 8;

    /// <summary>A network of Podman has a device only while one of its containers runs.</summary>
    private static readonly string[] PodmanFolders = ["/etc/containers/networks", "/etc/cni/net.d"];

    /// <summary>Where Podman creates its next networks.</summary>
    private static readonly UsedNetwork PodmanPool = new(IPNetwork.Parse("10.89.0.0/16"), "Podman");

    /// <summary>The networks that have a route now. Before iproute2 is installed, only those of the machine's own addresses.</summary>
    public static async Task<List<UsedNetwork>> RoutedAsync(CancellationToken cancellationToken)
    {
        if (Programs.Find("ip") is null) return [.. OfDevices()];
        var routes = await Tool.RunAsync("ip", ["-4", "-json", "route", "show", "table", "all"], cancellationToken: cancellationToken)
            .ConfigureAwait(false);
        return OfRoutes(routes.Require());
    }

    /// <summary>Networks that the machine has no route for, but is likely to need: those of Podman, and the name servers.</summary>
    public static IEnumerable<UsedNetwork> Reserved() =>
    [
        .. PodmanFolders.SelectMany(OfFolder),
        .. Programs.Find("podman") is null ? [] : (UsedNetwork[])[PodmanPool],
        .. NameServers.Read().Addresses.Where(NameServers.IsReachableFromPods).Select(a => new UsedNetwork(new(a, 32), "a name server")),
    ];

    /// <summary>Empty if there is no such folder, or if this user may not read it.</summary>
    private static List<UsedNetwork> OfFolder(string folder)
    {
        try
        {
            return [.. Directory.EnumerateFiles(folder).SelectMany(file => OfSubnets(RegularFiles.ReadEnd(file) ?? "", file))];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <param name="json">The output of <c>ip -json route</c>.</param>
    internal static List<UsedNetwork> OfRoutes(string json) =>
    [
        .. from route in JsonNode.Parse(json.Trim() is "" ? "[]" : json)!.AsArray()
           let device = (string?)route["dev"]
           let network = Parse((string?)route["dst"] ?? "")
           where device != BridgeNetwork.MachineDevice && network?.PrefixLength >= MinPrefixLength
           select new UsedNetwork(network.Value, device is null ? "a route" : $"the device {device}"),
    ];

    internal static IEnumerable<UsedNetwork> OfSubnets(string json, string file) =>
        Subnet().Matches(json).Select(match => Parse(match.Groups[1].Value)).OfType<IPNetwork>().Select(n => new UsedNetwork(n, file));

    private static IEnumerable<UsedNetwork> OfDevices() =>
        from device in NetworkLinks.All()
        from own in device.GetIPProperties().UnicastAddresses
        where own.Address.AddressFamily == AddressFamily.InterNetwork
        select new UsedNetwork(new IPNetwork(own.Address, own.PrefixLength), $"the device {device.Name}");

    private static IPNetwork? Parse(string text) => IPNetwork.TryParse(text.Contains('/') ? text : text + "/32", out var n) ? n : null;

    [GeneratedRegex("""
        "subnet"\s*:\s*"([0-9./]+)"
        """)]
    private static partial Regex Subnet();
}
