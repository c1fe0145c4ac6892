using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Node.Kubelet.Registration;

/// <summary>Detects the addresses that <c>--node-ip</c> does not specify. Pods with <c>hostNetwork</c> need one.</summary>
public static class NodeIps
{
    /// <param name="given">The flag. As in Kubernetes, <c>0.0.0.0</c> and <c>::</c> stand for the detected address of that family.</param>
    /// <param name="sources">In order of preference. Each returns null if it finds no address of the family.</param>
    /// <returns>Empty if no address is given or detected.</returns>
    /// <exception cref="FlagException">An item is not an address.</exception>
    public static string[] Complete(string[] given, params Func<AddressFamily, string?>[] sources)
    {
        if (given.Length == 0) return [.. Detect(AddressFamily.InterNetwork, AddressFamily.InterNetworkV6)];
        return [.. given.SelectMany(text => text switch
        {
            "0.0.0.0" or "::" => Detect(IPAddress.Parse(text).AddressFamily),
            _ when IPAddress.TryParse(text, out _) => [text],
            _ => throw new FlagException($"invalid argument \"{text}\" for \"--node-ip\" flag: must be an IP address"),
        })];

        IEnumerable<string> Detect(params AddressFamily[] families) =>
            sources.SelectMany(source => families.Select(source)).OfType<string>().Take(1);
    }

    /// <summary>The first global address of an interface that is not down; null if there is none.</summary>
    public static string? OfInterfaces(AddressFamily family) => NetworkInterface.GetAllNetworkInterfaces()
        .Where(i => i.OperationalStatus != OperationalStatus.Down && i.NetworkInterfaceType != NetworkInterfaceType.Loopback)
        .SelectMany(i => i.GetIPProperties().UnicastAddresses).Select(a => a.Address)
        .FirstOrDefault(a => a.AddressFamily == family && !a.IsIPv6LinkLocal && a.GetAddressBytes() is not [169, 254, _, _])?.ToString();
}
