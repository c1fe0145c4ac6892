using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Node.Kubelet.Registration;

/// <summary>Completes <c>--node-ip</c>. Without an address, pods in the host's network could not be probed or reached.</summary>
public static class NodeIps
{
    /// <param name="given">The flag. As in Kubernetes, <c>0.0.0.0</c> and <c>::</c> stand for the detected address of that family.</param>
    /// <param name="detect">Returns null if the machine has no address of the family.</param>
    /// <exception cref="FlagException">An item is not an address, or none can be detected.</exception>
    public static string[] Complete(string[] given, Func<AddressFamily, string?> detect)
    {
        if (given.Length == 0) return [detect(AddressFamily.InterNetwork) ?? detect(AddressFamily.InterNetworkV6) ?? throw Required()];
        return [.. given.Select(text => text switch
        {
            "0.0.0.0" or "::" => detect(IPAddress.Parse(text).AddressFamily) ?? throw Required(),
            _ when IPAddress.TryParse(text, out _) => text,
            _ => throw new FlagException($"invalid argument \"{text}\" for \"--node-ip\" flag: must be an IP address"),
        })];
    }

    private static FlagException Required() => new("--node-ip is required, because this machine has no default route");
}
