using Microsoft.Extensions.DependencyInjection;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Addons.Storage;

/// <summary>Adds the provisioner of local volumes to a host.</summary>
public static class ProvisionerHosting
{
    /// <exception cref="FlagException">The options are not valid.</exception>
    public static IServiceCollection AddLocalProvisioner(this IServiceCollection services, ProvisionerOptions options)
    {
        if (options.Validate() is { } problem) throw new FlagException(problem);
        return services.AddComponent((logs, stop) => ProvisionerProcess.RunAsync(options, logs, stop));
    }
}
