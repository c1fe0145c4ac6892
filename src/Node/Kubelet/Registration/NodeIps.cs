using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Node.Kubelet.Registration;

/// <summary>Detects the addresses that <c>--node-ip</c> does not specify. Pods with <c>hostNetwork</c> need one.</summary>
public static class NodeIps
{
    private static readonly TimeSpan DetectionInterval = TimeSpan.FromSeconds(5);

    /// <param name="given">The flag. As in Kubernetes, <c>0.0.0.0</c> and <c>::</c> stand for the detected address of that family.</param>
    /// <param name="sources">In order of preference. Each returns null if it finds no address of the family.</param>
    /// <returns>The addresses before the first one that cannot be detected, so that a secondary one never becomes the primary.</returns>
    /// <exception cref="FlagException">An item is not an address.</exception>
    public static string[] Complete(string[] given, params Func<AddressFamily, string?>[] sources)
    {
        if (given.Length == 0) return Detect(AddressFamily.InterNetwork, AddressFamily.InterNetworkV6) is { } found ? [found] : [];
        string?[] addresses = [.. given.Select(text => text switch
        {
            "0.0.0.0" or "::" => Detect(IPAddress.Parse(text).AddressFamily),
            _ when IPAddress.TryParse(text, out _) => text,
            _ => throw new FlagException($"invalid argument \"{text}\" for \"--node-ip\" flag: must be an IP address"),
        })];
        return [.. addresses.TakeWhile(address => address is not null).OfType<string>()];

        string? Detect(params AddressFamily[] families) =>
            sources.SelectMany(source => families.Select(source)).OfType<string>().FirstOrDefault();
    }

    /// <summary>Repeats the detection until the first source confirms all addresses in use, because the kubelet may start before the
    /// network is configured.</summary>
    /// <exception cref="RestartException">Other addresses were detected.</exception>
    public static async Task WatchAsync(string[] given, string[] used, Func<AddressFamily, string?>[] sources, TimeProvider time,
        ILogger log, CancellationToken cancellationToken)
    {
        // IPv6 is often configured first, but cannot be the primary family of a cluster.
        var wanted = given.Length == 0 ? ["0.0.0.0"] : given;
        if (!IsConfirmed()) log.NoDefaultRoute(string.Join(',', used));
        while (!IsConfirmed())
        {
            var detected = Complete(given, sources);
            // An interface that goes down is not a reason to restart.
            if (detected.Length >= used.Length && !detected.SequenceEqual(used))
                throw new RestartException($"the address is now {string.Join(',', detected)}");
            await Task.Delay(DetectionInterval, time, cancellationToken);
        }

        bool IsConfirmed() => used.Length == wanted.Length && Complete(wanted, sources[0]).SequenceEqual(used);
    }

    /// <summary>The first global address of an interface that is not down; null if there is none.</summary>
    public static string? OfInterfaces(AddressFamily family) => NetworkLinks.All()
        .Where(i => i.OperationalStatus != OperationalStatus.Down && i.NetworkInterfaceType != NetworkInterfaceType.Loopback)
        .SelectMany(i => i.GetIPProperties().UnicastAddresses).Select(a => a.Address)
        .FirstOrDefault(a => a.AddressFamily == family && !a.IsIPv6LinkLocal && a.GetAddressBytes() is not [169, 254, _, _])?.ToString();
}
