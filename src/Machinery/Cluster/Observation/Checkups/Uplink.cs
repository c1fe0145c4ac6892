using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Machinery.Cluster.Observation.Checkups;

/// <summary>How a machine is connected to its network.</summary>
/// <param name="DownDevice">The device with the machine's address, if that device is down; otherwise null.</param>
/// <param name="HasRoute">Whether the machine has a route to addresses outside its networks.</param>
/// <param name="LastGateway">The gateway of its latest default route since the boot; null if it has had none.</param>
public sealed record UplinkReport(string? DownDevice, bool HasRoute, string? LastGateway);

/// <summary>Looks at this machine's link and default route, and sends no packet.</summary>
public static class Uplink
{
    /// <summary>It does not survive a boot, so a machine that is meant to have no default route does not miss one.</summary>
    private const string GatewayFile = "/run/mk-gateway";

    private const string Any = "00000000";

    /// <summary>Records the present default gateway, if there is one.</summary>
    public static void RememberGateway()
    {
        if (DefaultGatewayIn(File.ReadLines("/proc/net/route")) is { } gateway) File.WriteAllText(GatewayFile, gateway.ToString());
    }

    /// <summary>Unlike <see cref="IPInterfaceProperties.GatewayAddresses"/>, this leaves out the gateways of other routes, such as those to
    /// the pods of other machines.</summary>
    /// <param name="routes">The lines of <c>/proc/net/route</c>: device, destination, gateway, four other fields, and the mask.</param>
    internal static IPAddress? DefaultGatewayIn(IEnumerable<string> routes) => (
        from line in routes
        let fields = line.Split('\t')
        where fields is [_, Any, not Any, _, _, _, _, Any, ..]
        select new IPAddress(long.Parse(fields[2], NumberStyles.HexNumber, CultureInfo.InvariantCulture))).FirstOrDefault();

    internal static UplinkReport Read(string machineAddress)
    {
        var own = NetworkInterface.GetAllNetworkInterfaces().FirstOrDefault(device =>
            device.GetIPProperties().UnicastAddresses.Any(each => each.Address.ToString() == machineAddress));
        var isDown = own?.OperationalStatus is OperationalStatus.Down or OperationalStatus.LowerLayerDown;
        var hasRoute = DefaultRoute.SourceAddress(AddressFamily.InterNetwork) is not null;
        return new UplinkReport(isDown ? own!.Name : null, hasRoute, File.Exists(GatewayFile) ? File.ReadAllText(GatewayFile) : null);
    }
}
