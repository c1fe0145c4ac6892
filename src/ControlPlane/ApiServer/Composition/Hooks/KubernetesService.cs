using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;
using MiniKube.ControlPlane.ApiServer.Composition.LiveServers;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Core;
using MiniKube.ControlPlane.ApiServer.Resources.Networking;
using MiniKube.ControlPlane.ApiServer.Resources.Services;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Networking;
using IPAddress = System.Net.IPAddress;

namespace MiniKube.ControlPlane.ApiServer.Composition.Hooks;

/// <summary>The Service <c>default/kubernetes</c> through which pods reach the API, its endpoints, and the address range of Services.
/// Its endpoint is the one address of all servers (a load balancer), so that it stays the same when a server stops; without
/// such an address the endpoints follow the live servers (<c>LiveServers</c>).</summary>
/// <param name="address">An IPv4 address; null if this hook does not maintain the endpoints.</param>
public sealed class KubernetesService(IObjectReader reader, IObjectWriter writer, ServiceNetwork network, string? address, int port,
    ILogger log) : IStartupTask
{
    private const string Namespace = "default";
    private const string Service = "kubernetes";

    private readonly KubernetesObjects _endpoints = new(reader, writer, followsLeases: false);

    public string Name => "bootstrap-controller";

    private string ClusterIp => network.ApiAddress.ToString();

    public Task RunAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(EnsureRangeAsync(cancellationToken), EnsureServiceAsync(cancellationToken));

    private async Task EnsureRangeAsync(CancellationToken cancellationToken)
    {
        if (await reader.FindAsync(ServiceCIDRResource.Descriptor, "", Service, cancellationToken) is null)
            await StartupWrites.CreateOnceAsync(writer, ServiceCIDRResource.Descriptor, ApiObject.Of(Range()), cancellationToken);
    }

    private async Task EnsureServiceAsync(CancellationToken cancellationToken)
    {
        if (await reader.FindAsync(ServiceResource.Descriptor, Namespace, Service, cancellationToken) is null)
        {
            if (!await TryReleaseAddressAsync(cancellationToken))
            {
                // The server has to become ready, so that an administrator can delete the holder.
                ApiLog.HookFailed(log, Name, $"the address {ClusterIp} of the Service kubernetes is in use; see kubectl get ipaddresses");
                return;
            }
            await StartupWrites.CreateOnceAsync(writer, ServiceResource.Descriptor, ApiObject.Of(TheService()), cancellationToken);
        }
        if (address is null || IPAddress.IsLoopback(IPAddress.Parse(address)))
            return; // no pod could reach it there
        await _endpoints.ReconcileAsync([new ServerAddress(address, port)], cancellationToken);
    }

    /// <summary>A failed creation of the Service can leave its claim behind, which would block every further attempt. If another server is
    /// still creating the Service, <see cref="ServiceRepair"/> restores the claim.</summary>
    /// <returns>False if the address belongs to something else.</returns>
    private async Task<bool> TryReleaseAddressAsync(CancellationToken cancellationToken)
    {
        ResourceDescriptor claims = IPAddressResource.Descriptor;
        var claim = (await reader.GetFreshAsync(claims, "", ClusterIp, cancellationToken))?.As<Machinery.Api.Types.Networking.IPAddress>();
        if (claim?.Spec?.ParentRef is not { Resource: "services", Namespace: Namespace, Name: Service })
            return claim is null;
        if (await reader.GetFreshAsync(ServiceResource.Descriptor, Namespace, Service, cancellationToken) is null)
        {
            var options = new DeleteOptions { Preconditions = new Preconditions { Uid = claim.Uid } };
            await writer.DeleteAsync(null, claims, "", ClusterIp, options, cancellationToken);
        }
        return true;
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
        Metadata = new ObjectMeta
        {
            Name = Service,
            Namespace = Namespace,
            Labels = new Dictionary<string, string> { ["component"] = "apiserver", ["provider"] = "kubernetes" },
        },
        Spec = new ServiceSpec
        {
            Type = "ClusterIP",
            ClusterIP = ClusterIp,
            Ports = [new ServicePort { Name = "https", Protocol = "TCP", Port = 443, TargetPort = port }],
        },
    };
}
