using MiniKube.ControlPlane.Scheduler.Devices.Allocation;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.Scheduler.Devices;

/// <summary>Gives the cache the ResourceSlices, with the taints of the DeviceTaintRules added to their devices.</summary>
internal sealed class TaintedSlices(DeviceCache cache)
{
    private readonly Lock _gate = new();
    private Dictionary<string, ResourceSlice> _slices = new(StringComparer.Ordinal);
    private Dictionary<string, DeviceTaintRule> _rules = new(StringComparer.Ordinal);

    public void Replace(IEnumerable<ResourceSlice> slices)
    {
        lock (_gate)
        {
            _slices = slices.ToDictionary(slice => slice.Name, StringComparer.Ordinal);
            Rebuild();
        }
    }

    public void Replace(IEnumerable<DeviceTaintRule> rules)
    {
        lock (_gate)
        {
            _rules = rules.ToDictionary(rule => rule.Name, StringComparer.Ordinal);
            Rebuild();
        }
    }

    public void Apply(ResourceSlice slice, bool isDeleted)
    {
        lock (_gate)
        {
            Put(_slices, slice, isDeleted);
            cache.Slices = isDeleted ? cache.Slices.Without(slice) : cache.Slices.With(Tainted(slice));
        }
    }

    public void Apply(DeviceTaintRule rule, bool isDeleted)
    {
        lock (_gate)
        {
            // Most changes are of the status, which counts evictions.
            var hasSameSpec = !isDeleted && _rules.TryGetValue(rule.Name, out var old) && old.Spec == rule.Spec;
            Put(_rules, rule, isDeleted);
            if (!hasSameSpec)
            {
                Rebuild();
            }
        }
    }

    private static void Put<T>(Dictionary<string, T> objects, T changed, bool isDeleted)
        where T : IKubeObject
    {
        if (isDeleted)
        {
            objects.Remove(changed.Name);
        }
        else
        {
            objects[changed.Name] = changed;
        }
    }

    private void Rebuild() => cache.Slices = _slices.Values.Aggregate(SliceIndex.Empty, (index, slice) => index.With(Tainted(slice)));

    private ResourceSlice Tainted(ResourceSlice slice)
    {
        if (_rules.Count == 0 || slice.Spec is not { Pool: { } pool, Devices: { } devices } spec)
        {
            return slice;
        }

        return slice with { Spec = spec with { Devices = [.. devices.Select(WithTaints)] } };

        Device WithTaints(Device device)
        {
            var rules = _rules.Values.Where(rule => DeviceTaints.Selects(rule, spec.Driver, pool.Name, device.Name));
            return device with { Taints = [.. device.Taints ?? [], .. rules.Select(rule => rule.Spec?.Taint).OfType<DeviceTaint>()] };
        }
    }
}
