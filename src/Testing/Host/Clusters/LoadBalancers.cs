using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.CloudControllerManager;
using MiniKube.ControlPlane.CloudControllerManager.Providers;
using MiniKube.ControlPlane.CloudControllerManager.Providers.Local;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Addons;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Testing.Host.Logging;

namespace MiniKube.Testing.Host.Clusters;

/// <summary>Runs the cloud controller manager in a cluster that has addresses for Services of type LoadBalancer.</summary>
/// <param name="pool">See <see cref="ClusterSettings.LoadBalancerPool"/>. One that is not valid causes a <see cref="FlagException"/>.
/// </param>
internal sealed class LoadBalancers(string? pool, ClusterFlags flags, ClusterParts parts)
{
    private readonly IReadOnlyList<string> _networks = pool is null ? [] : Networks(pool);

    /// <summary>It exists for as long as Services may have addresses from it.</summary>
    private string ConfigFile => Path.Combine(parts.Paths.Conf, "load-balancers.yaml");

    public Task StartAsync(RunningComponents components, CancellationToken cancellationToken) =>
        _networks.Count > 0 ? components.StartAsync(AddTo)
        : File.Exists(ConfigFile) ? ReleaseAsync(cancellationToken)
        : Task.CompletedTask;

    private static IReadOnlyList<string> Networks(string text)
    {
        try
        {
            return AddressPools.OfSimulation(text);
        }
        catch (ClusterException e)
        {
            throw new FlagException(e.Message);
        }
    }

    private void AddTo(IServiceCollection services)
    {
        File.WriteAllText(ConfigFile, $"loadBalancerAddresses: [{string.Join(", ", _networks)}]\n");
        services.AddCloudControllerManager(flags.CloudControllerManager(ConfigFile));
    }

    /// <summary>Takes back the addresses and finalizers of a pool that has been removed, so that its Services can be deleted.</summary>
    private async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        try
        {
            var earlier = LocalCloudConfig.Read(ConfigFile).LoadBalancerAddresses;
            await StaleAddresses.ClearServicesAsync(parts.Admin, earlier, cancellationToken);
            File.Delete(ConfigFile);
        }
        catch (Exception e) when (e is StatusException or CloudException)
        {
            HostLog.AddressesNotReleased(parts.Logs.CreateLogger("host"), e.Message);
        }
    }
}
