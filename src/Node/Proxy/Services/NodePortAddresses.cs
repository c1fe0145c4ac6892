using System.Net;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Node.Proxy.Services;

/// <summary>Reads kube-proxy's <c>--nodeport-addresses</c>. Pure.</summary>
internal static class NodePortAddresses
{
    /// <summary>Unlike in kube-proxy, a list without a network of the family closes its node ports, instead of opening them on all
    /// addresses.</summary>
    /// <param name="nodeIP">The node's address in the family; null if it is not known.</param>
    /// <returns>The networks as the kernel's tools print them; null for all addresses.</returns>
    public static IReadOnlyList<string>? Of(IReadOnlyList<string> flag, IpFamily family, string? nodeIP)
    {
        if (flag.Count == 0 || flag.Contains("all")) return null;

        var texts = flag.Select(item => item switch
        {
            "primary" => nodeIP is null ? null : $"{nodeIP}/{family.Bits}",
            "localhost" => "127.0.0.0/8",
            _ => item,
        });
        var networks = texts.OfType<string>().Select(IPNetwork.Parse).Where(network => IpFamily.Of(network) == family).ToList();
        return networks.Exists(network => network.PrefixLength == 0) ? null : [.. networks.Select(IpFamily.Text).Distinct()];
    }
}
