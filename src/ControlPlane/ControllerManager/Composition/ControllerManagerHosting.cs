using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ControllerManager.Tuning;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tracing;

namespace MiniKube.ControlPlane.ControllerManager.Composition;

/// <summary>Adds the controller manager to a host.</summary>
public static class ControllerManagerHosting
{
    /// <exception cref="FlagException">The options are not valid.</exception>
    public static IServiceCollection AddControllerManager(this IServiceCollection services, ControllerManagerOptions options)
    {
        if (options.Validate() is { } problem) throw new FlagException(problem);
        return services.AddComponent(options.Process.Tracing, (logs, stop) =>
        {
            var controllers = ControllerTable.For(options);
            return new ControllerProcess("kube-controller-manager", options.Process, controllers, logs, KeptPods.Reader)
            {
                Features = options.Process.Gates.Check(GateReader.ControllerManager, logs, options.EmulatedVersion),
            }.RunAsync(stop);
        });
    }
}
