using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>The extended resources under which containers can request the devices of a class.</summary>
public static class DeviceClasses
{
    /// <summary>Every class provides the resource that consists of this prefix and its name.</summary>
    public const string ImplicitPrefix = "deviceclass.resource.kubernetes.io/";

    /// <summary>The class behind each resource. If several name the same one, the newest wins, and then the first by name.</summary>
    public static IReadOnlyDictionary<string, DeviceClass> ByExtendedResource(IEnumerable<DeviceClass> classes)
    {
        var result = new Dictionary<string, DeviceClass>(StringComparer.Ordinal);
        var ordered = classes.OrderByDescending(c => c.Metadata?.CreationTimestamp?.Value).ThenBy(c => c.Name, StringComparer.Ordinal);
        foreach (var deviceClass in ordered)
        {
            result[ImplicitPrefix + deviceClass.Name] = deviceClass;
            if (deviceClass.Spec?.ExtendedResourceName is { Length: > 0 } name) result.TryAdd(name, deviceClass);
        }

        return result;
    }
}
