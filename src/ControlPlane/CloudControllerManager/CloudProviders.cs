using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.CloudControllerManager.Providers;
using MiniKube.ControlPlane.CloudControllerManager.Providers.External;
using MiniKube.ControlPlane.CloudControllerManager.Providers.Local;

namespace MiniKube.ControlPlane.CloudControllerManager;

/// <summary>The providers that <c>--cloud-provider</c> can name.</summary>
public static class CloudProviders
{
    private const string Local = "local";
    private const string External = "externalgrpc";

    /// <summary>Waits until the provider can be used. It lives as long as the process.</summary>
    public static async Task<ICloudProvider> OpenAsync(CloudControllerManagerOptions options, ILoggerFactory logs,
        CancellationToken cancellationToken) => options.CloudProvider == Local
            ? new LocalCloud(options.CloudConfig)
            : await ExternalCloud.ConnectAsync(ExternalCloudConfig.Read(options.CloudConfig), options.ClusterName, TimeProvider.System,
                logs.CreateLogger("cloud-provider"), cancellationToken);

    /// <summary>What is wrong with the flags of the provider, or null.</summary>
    public static string? WhyInvalid(CloudControllerManagerOptions options)
    {
        if (options.CloudProvider.Length == 0) return "--cloud-provider is required";
        if (options.CloudProvider is not (Local or External))
            return $"--cloud-provider: unknown cloud provider \"{options.CloudProvider}\"; it must be {Local} or {External}";
        if (options.CloudConfig.Length == 0) return $"--cloud-provider={options.CloudProvider} requires --cloud-config";
        try
        {
            if (options.CloudProvider == Local) LocalCloudConfig.Read(options.CloudConfig);
            else ExternalCloudConfig.Read(options.CloudConfig);
            return null;
        }
        catch (CloudException e)
        {
            return "--cloud-config: " + e.Message;
        }
    }
}
