using System.Net.NetworkInformation;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Machinery.Cluster.Machine;

/// <summary>Remembers the MAC address of a member's link and its machine ID. A cloned VM gets another MAC address, and often another ID.
/// Only commands that a user runs save the record, so a copy does not adopt it by booting.</summary>
internal static class HardwareRecord
{
    /// <summary>In <c>addr_assign_type</c>: the kernel has made the MAC address up, and does so again at each boot.</summary>
    private const string Random = "1";

    private static string MachineId => ReadLine("/etc/machine-id");

    /// <summary>Saves nothing for a link without a lasting MAC address, such as that of a VPN.</summary>
    public static void Save(string address, ClusterPaths paths)
    {
        if (MachineIdentity.FindLink(address) is not { } link) return;
        if (MacOf(link) is { } mac && ReadLine($"/sys/class/net/{link.Name}/addr_assign_type") != Random)
            PemFiles.WritePublic(FileOf(paths), $"{address}\n{mac}\n{MachineId}\n");
        else File.Delete(FileOf(paths));
    }

    /// <returns>Null if there is no record for this address.</returns>
    public static bool? Matches(string address, ClusterPaths paths) =>
        Matches(RegularFiles.ReadEnd(FileOf(paths)), address, NetworkLinks.All().Select(MacOf), MachineId);

    internal static bool? Matches(string? record, string address, IEnumerable<string?> macs, string machineId) =>
        record?.Split('\n') is [var saved, var mac, var id, ""] && saved == address ? id == machineId && macs.Contains(mac) : null;

    private static string? MacOf(NetworkInterface link) =>
        link.GetPhysicalAddress() is var mac && mac.GetAddressBytes().Any(part => part != 0) ? mac.ToString() : null;

    private static string ReadLine(string file) => File.Exists(file) ? File.ReadAllText(file).Split('\n')[0] : "";

    private static string FileOf(ClusterPaths paths) => Path.Combine(paths.Conf, "hardware");
}
