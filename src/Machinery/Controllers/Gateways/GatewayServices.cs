using System.Security.Cryptography;
using System.Text;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;

namespace MiniKube.Machinery.Controllers.Gateways;

/// <summary>Which Service leads to a Gateway. With load balancers, each Gateway has its own, whose target ports tell the add-on's pods
/// which Gateway a connection is for. Ingresses and all other Gateways use the shared Service, <c>mk-gateway</c>.</summary>
public sealed class GatewayServices
{
    /// <summary>On the shared Service: the uids of the Gateways that use it, separated by commas. Without it, all do.</summary>
    public const string SharedByKey = "gateway.mk.dev/shared-by";

    private readonly Dictionary<(string Gateway, int Port), int> _targets = [];

    /// <param name="sharedBy">The uids of the Gateways that use the shared Service; null if all do.</param>
    public GatewayServices(GatewayDemand demand, ILister<Service> services, IReadOnlyList<string>? sharedBy)
    {
        var byIsSeparate = demand.Gateways.ToLookup(g => sharedBy?.Contains(g.Uid) == false);
        Separate = [.. byIsSeparate[true]];
        SharedPorts = demand.SharedPortsOf(byIsSeparate[false]);
        var taken = SharedPorts.Select(port => port.Number).ToHashSet();
        foreach (var gateway in Separate)
        {
            foreach (var port in services.Get(GatewayDemand.AddonNamespace, NameOf(gateway))?.Spec?.Ports ?? [])
            {
                if (port.TargetPort?.Int is > 0 and var target && taken.Add(target)) _targets[(gateway.Key, port.Port)] = target;
            }
        }
    }

    /// <summary>The Gateways that have their own Service, or are going to.</summary>
    public IReadOnlyList<GatewayObject> Separate { get; }

    /// <summary>The ports of the shared Service, in ascending order. The pods listen on the same numbers.</summary>
    public IReadOnlyList<GatewayPort> SharedPorts { get; }

    /// <summary>Reads <see cref="SharedByKey"/>.</summary>
    public static IReadOnlyList<string>? SharedBy(Service? shared) =>
        shared?.Annotations.GetValueOrDefault(SharedByKey)?.Split(',', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The name of the Gateway's own Service, which is in the add-on's namespace.</summary>
    public static string NameOf(GatewayObject gateway)
    {
        const int MaxReadableLength = 35;
        var readable = $"{gateway.Namespace}-{gateway.Name}".Replace('.', '-');
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(gateway.Key)))[..16];
        return $"{GatewayDemand.AddonName}-{readable[..Math.Min(readable.Length, MaxReadableLength)]}-{hash}";
    }

    /// <summary>The IP addresses that the Gateway asks for.</summary>
    public static IReadOnlyList<string> RequestedAddressesOf(GatewayObject gateway) =>
    [
        .. (gateway.Spec!.Addresses ?? []).Where(address => address.Type is null or "IPAddress")
            .Select(address => address.Value ?? "").Where(value => value.Length > 0),
    ];

    /// <summary>The port of the pods for a port of a separate Gateway. TCP and UDP have the same. Null until its
    /// Service has one that no other uses.</summary>
    public int? TargetOf(GatewayObject gateway, int port) => _targets.TryGetValue((gateway.Key, port), out var target) ? target : null;
}
