using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Scheduler.Plugins.Devices;

/// <summary>The DynamicResourcesArgs of a configuration.</summary>
/// <param name="FilterTimeout">How long the search for devices may take on one node. Zero for no limit.</param>
/// <param name="BindingTimeout">How long drivers may take to meet the binding conditions of a device.</param>
internal sealed record DeviceArguments(TimeSpan FilterTimeout, TimeSpan BindingTimeout)
{
    public static DeviceArguments Default { get; } = new(TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(10));

    /// <exception cref="ConfigurationException">A timeout is too short.</exception>
    public static DeviceArguments Read(YamlObject arguments)
    {
        var filter = arguments.Duration("filterTimeout") ?? Default.FilterTimeout;
        var binding = arguments.Duration("bindingTimeout") ?? Default.BindingTimeout;
        if (filter < TimeSpan.Zero) throw new ConfigurationException($"{arguments.Path}.filterTimeout: must be zero or positive");
        if (binding.TotalSeconds < 1) throw new ConfigurationException($"{arguments.Path}.bindingTimeout: must be at least 1 second");
        return new DeviceArguments(filter, binding);
    }
}
