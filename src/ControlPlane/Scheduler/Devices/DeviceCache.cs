using MiniKube.ControlPlane.Scheduler.Devices.Allocation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.Scheduler.Devices;

/// <summary>What the leading scheduler knows about devices. Each member can be read from any thread.</summary>
internal sealed class DeviceCache
{
    public ClaimCache Claims { get; } = new();

    public SliceIndex Slices { get; set; } = SliceIndex.Empty;

    public IReadOnlyDictionary<string, DeviceClass> Classes { get; private set; } = new Dictionary<string, DeviceClass>();

    /// <summary>The classes by the extended resources that they provide.</summary>
    public IReadOnlyDictionary<string, DeviceClass> ExtendedResources { get; private set; } = new Dictionary<string, DeviceClass>();

    /// <summary>Why no device may be allocated now. Null once the cache has caught up with the cluster.</summary>
    public string? Problem { get; set; } = "the scheduler does not watch devices";

    /// <summary>Whether the first lists are being read, and none has failed.</summary>
    public bool IsLoading { get; set; }

    public void SetClasses(IReadOnlyDictionary<string, DeviceClass> classes) =>
        (Classes, ExtendedResources) = (classes, DeviceClasses.ByExtendedResource(classes.Values));
}
