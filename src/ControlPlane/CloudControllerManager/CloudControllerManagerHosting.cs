using Microsoft.Extensions.DependencyInjection;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tracing;

namespace MiniKube.ControlPlane.CloudControllerManager;

/// <summary>Adds the cloud controller manager to a host.</summary>
public static class CloudControllerManagerHosting
{
    /// <exception cref="FlagException">The options are not valid.</exception>
    public static IServiceCollection AddCloudControllerManager(this IServiceCollection services, CloudControllerManagerOptions options)
    {
        if (options.Validate() is { } problem) throw new FlagException(problem);
        return services.AddComponent(options.Process.Tracing, async (logs, stop) =>
        {
            options.Process.Gates.Check(GateReader.CloudControllerManager, logs);
            var controllers = ControllerTable.For(options, await CloudProviders.OpenAsync(options, logs, stop));
            await new ControllerProcess("cloud-controller-manager", options.Process, controllers, logs).RunAsync(stop);
        });
    }
}
