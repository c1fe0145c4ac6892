using System.Net;
using MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Resources.Core;
using MiniKube.ControlPlane.ApiServer.Resources.Discovery;
using MiniKube.ControlPlane.ApiServer.Resources.Networking;
using MiniKube.ControlPlane.ApiServer.Resources.Services;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Api.Types.Networking;
using DiscoveryEndpoint = MiniKube.Machinery.Api.Types.Discovery.Endpoint;
using DiscoveryPort = MiniKube.Machinery.Api.Types.Discovery.EndpointPort;
using EndpointPort = MiniKube.Machinery.Api.Types.Core.EndpointPort;
using IPAddress = System.Net.IPAddress;

namespace MiniKube.ControlPlane.ApiServer.Composition.Hooks;

/// <summary>The Service <c>default/kubernetes</c> through which pods reach the API, its endpoints, and the address range of Services.
/// Its endpoint is the one address of all servers (a load balancer), so that it stays the same when a server stops; without
/// such an address the endpoints follow the live servers (<c>LiveServers</c>).</summary>
/// <param name="address">An IPv4 address; null if this hook does not maintain the endpoints.</param>
public sealed class KubernetesService(IObjectReader reader, IObjectWriter writer, ServiceNetwork network, string? address, int port)
    : IStartupTask
{
    private const string Namespace = "default";
    private const string Service = "kubernetes";
    private const string PortName = "https";

    public string Name => "bootstrap-controller";

    private string ClusterIp => network.ClusterIps[0].Address(1).ToString();

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await EnsureAsync(ServiceCIDRResource.Descriptor, "", Range(), cancellationToken);
        await ReleaseUnusedClaimAsync(cancellationToken);
        await EnsureAsync(ServiceResource.Descriptor, Namespace, TheService(), cancellationToken);
        if (address is null || IPAddress.IsLoopback(IPAddress.Parse(address)))
            return; // no pod could reach it there
        await EnsureAsync(EndpointsResource.Descriptor, Namespace, TheEndpoints(), cancellationToken);
        await EnsureAsync(EndpointSliceResource.Descriptor, Namespace, TheSlice(), cancellationToken);
    }

    /// <summary>A failed creation of the Service can leave its claim behind, which would block every further attempt. If another server is
    /// still creating the Service, <see cref="ServiceRepair"/> restores the claim.</summary>
    private async Task ReleaseUnusedClaimAsync(CancellationToken cancellationToken)
    {
        ResourceDescriptor claims = IPAddressResource.Descriptor;
        var claim = (await reader.GetFreshAsync(claims, "", ClusterIp, cancellationToken))?.As<Machinery.Api.Types.Networking.IPAddress>();
        if (claim?.Spec?.ParentRef is not { Resource: "services", Namespace: Namespace, Name: Service }
            || await reader.GetFreshAsync(ServiceResource.Descriptor, Namespace, Service, cancellationToken) is not null)
            return;
        var options = new DeleteOptions { Preconditions = new Preconditions { Uid = claim.Uid } };
        await writer.DeleteAsync(null, claims, "", ClusterIp, options, cancellationToken);
    }

    /// <summary>Creates the object, or brings its endpoints up to date.</summary>
    private async Task EnsureAsync<T>(ResourceDescriptor resource, string ns, T wanted, CancellationToken cancellationToken)
        where T : class
    {
        var obj = ApiObject.Of(wanted);
        if (await reader.GetFreshAsync(resource, ns, Service, cancellationToken) is null)
        {
            try
            {
                await writer.CreateAsync(null, resource, obj, cancellationToken);
            }
            catch (StatusException e) when (e.IsAlreadyExists)
            {
                // created by another server meanwhile
            }
            return;
        }
        foreach (string member in new[] { "subsets", "endpoints", "ports" })
            if (obj.Document[member] is { } value)
                await writer.UpdateAsync(null, resource, ns, Service, latest => latest.Edit()[member] = value.DeepClone(),
                    cancellationToken);
    }

    private ServiceCIDR Range() => new()
    {
        ApiVersion = "networking.k8s.io/v1",
        Kind = "ServiceCIDR",
        Metadata = new ObjectMeta { Name = Service },
        Spec = new ServiceCIDRSpec { Cidrs = [.. network.ClusterIps.Select(range => range.ToString())] },
    };

    private Service TheService() => new()
    {
        ApiVersion = "v1",
        Kind = "Service",
        Metadata = Meta(new() { ["component"] = "apiserver", ["provider"] = "kubernetes" }),
        Spec = new ServiceSpec
        {
            Type = "ClusterIP",
            ClusterIP = ClusterIp,
            Ports = [new ServicePort { Name = PortName, Protocol = "TCP", Port = 443, TargetPort = port }],
        },
    };

    private Endpoints TheEndpoints() => new()
    {
        ApiVersion = "v1",
        Kind = "Endpoints",
        Metadata = Meta(new() { ["endpointslice.kubernetes.io/skip-mirror"] = "true" }),
        Subsets =
        [
            new EndpointSubset
            {
                Addresses = [new EndpointAddress { Ip = address! }],
                Ports = [new EndpointPort { Name = PortName, Port = port, Protocol = "TCP" }],
            },
        ],
    };

    private EndpointSlice TheSlice() => new()
    {
        ApiVersion = "discovery.k8s.io/v1",
        Kind = "EndpointSlice",
        Metadata = Meta(new() { ["kubernetes.io/service-name"] = Service }),
        AddressType = "IPv4",
        Endpoints = [new DiscoveryEndpoint { Addresses = [address!], Conditions = new EndpointConditions { Ready = true } }],
        Ports = [new DiscoveryPort { Name = PortName, Port = port, Protocol = "TCP" }],
    };

    private static ObjectMeta Meta(Dictionary<string, string> labels) => new() { Name = Service, Namespace = Namespace, Labels = labels };
}
