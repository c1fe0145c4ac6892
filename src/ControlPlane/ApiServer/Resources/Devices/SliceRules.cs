using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.ApiServer.Resources.Devices;

/// <summary>Validation of the spec of a slice and of its devices.</summary>
internal static class SliceRules
{
    private const int MostDevices = 128;
    private const int MostDevicesWithTaintsOrCounters = 64;
    private const int MostCounterSets = 8;
    private const int MostConsumptions = 2;
    private const int MostTaints = 16;
    private const int MostValidValues = 10;
    private const int LongestValue = 64;
    private const string SliceAccess = "exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required";
    private const string PerDevice = "`perDeviceNodeSelection` is set to true in the ResourceSlice spec";

    public static void Check(FieldPath path, ResourceSliceSpec spec, FieldErrors errors)
    {
        DeviceRules.Driver(path.Child("driver"), spec.Driver, errors);
        if (spec.Pool is { } pool) Pool(path.Child("pool"), pool, errors);
        var access = Access(path, spec.NodeName, spec.NodeSelector, spec.AllNodes, errors);
        if (IsTrue(path.Child("perDeviceNodeSelection"), spec.PerDeviceNodeSelection, errors)) access.Add("`perDeviceNodeSelection`");
        ExactlyOne(path, access, SliceAccess, $"{SliceAccess}, but multiple fields are set", errors);
        if (spec is { SharedCounters.Count: > 0, Devices.Count: > 0 })
            errors.Invalid(path, "", "only one of `sharedCounters` or `devices` is allowed");
        var most = spec.Devices?.Any(d => d.Taints?.Count > 0 || d.ConsumesCounters?.Count > 0) == true
            ? MostDevicesWithTaintsOrCounters
            : MostDevices;
        errors.Each(path.Child("devices"), spec.Devices, most, (at, device) =>
        {
            Device(at, device, errors);
            DeviceAccess(at, device, spec.PerDeviceNodeSelection == true, errors);
        }, d => d.Name);
        errors.Each(path.Child("sharedCounters"), spec.SharedCounters, MostCounterSets,
            (at, set) => Counters(at, "name", set.Name, set.Counters, errors), s => s.Name);
    }

    private static void Pool(FieldPath path, ResourcePool pool, FieldErrors errors)
    {
        DeviceRules.Pool(path.Child("name"), pool.Name, errors);
        if (pool.ResourceSliceCount <= 0)
            errors.Invalid(path.Child("resourceSliceCount"), pool.ResourceSliceCount, "must be greater than zero");
        if (pool.Generation < 0) errors.Invalid(path.Child("generation"), pool.Generation, "must be greater than or equal to zero");
    }

    /// <returns>The names of the members that are set.</returns>
    private static List<string> Access(FieldPath path, string? node, NodeSelector? selector, bool? all, FieldErrors errors)
    {
        List<string> set = node is { Length: > 0 } ? ["`nodeName`"] : [];
        if (node is "") errors.Invalid(path.Child("nodeName"), node, "must be either unset or set to a non-empty string");
        errors.IfSet(path.Child("nodeName"), node, NameRules.Dns1123Subdomain);
        if (selector is not null)
        {
            set.Add("`nodeSelector`");
            AffinityRules.Selector(selector, path.Child("nodeSelector"), errors);
            if (selector.NodeSelectorTerms.Count != 1)
                errors.Invalid(path.Child("nodeSelector").Child("nodeSelectorTerms"), JsonEquality.ToNode(selector)?["nodeSelectorTerms"],
                    "must have exactly one node selector term");
        }

        if (IsTrue(path.Child("allNodes"), all, errors)) set.Add("`allNodes`");
        return set;
    }

    private static bool IsTrue(FieldPath path, bool? flag, FieldErrors errors)
    {
        if (flag == false) errors.Invalid(path, false, "must be either unset or set to true");
        return flag == true;
    }

    private static void ExactlyOne(FieldPath path, List<string> set, string ifNone, string ifSeveral, FieldErrors errors)
    {
        if (set.Count == 0) errors.Required(path, ifNone);
        if (set.Count > 1) errors.Invalid(path, $"{{{string.Join(", ", set)}}}", ifSeveral);
    }

    private static void DeviceAccess(FieldPath path, Device device, bool perDevice, FieldErrors errors)
    {
        const string One = $"exactly one of `nodeName`, `nodeSelector`, or `allNodes` is required when {PerDevice}";
        if (perDevice) ExactlyOne(path, Access(path, device.NodeName, device.NodeSelector, device.AllNodes, errors), One, One, errors);
        else if (device is not { NodeName: null, NodeSelector: null, AllNodes: null })
            errors.Invalid(path, null, $"`nodeName`, `nodeSelector` and `allNodes` can only be set if {PerDevice}");
    }

    private static void Device(FieldPath path, Device device, FieldErrors errors)
    {
        errors.IfPresent(path.Child("name"), device.Name, NameRules.Dns1123Label);
        if ((device.Attributes?.Count ?? 0) + (device.Capacity?.Count ?? 0) is > DeviceRules.MostItems and var count)
            errors.Invalid(path, count, $"the total number of attributes and capacities must not exceed {DeviceRules.MostItems}");
        Named(path.Child("attributes"), device.Attributes, errors, (at, attribute) => Attribute(at, attribute, errors));
        Named(path.Child("capacity"), device.Capacity, errors,
            (at, capacity) => Policy(at.Child("requestPolicy"), capacity.RequestPolicy, device.AllowMultipleAllocations == true, errors));
        errors.Each(path.Child("taints"), device.Taints, MostTaints, (at, taint) =>
        {
            errors.IfSet(at.Child("key"), taint.Key, NameRules.QualifiedName);
            errors.IfSet(at.Child("value"), taint.Value, NameRules.LabelValue);
        });
        errors.Each(path.Child("consumesCounters"), device.ConsumesCounters, MostConsumptions,
            (at, use) => Counters(at, "counterSet", use.CounterSet, use.Counters, errors), use => use.CounterSet);
        DeviceRules.BindingConditions(path, device.BindingConditions ?? [], device.BindingFailureConditions ?? [], errors);
    }

    private static void Named<T>(FieldPath path, IReadOnlyDictionary<string, T>? values, FieldErrors errors, Action<FieldPath, T> check)
    {
        foreach (var (name, value) in values?.Take(DeviceRules.MostItems) ?? [])
        {
            DeviceRules.QualifiedName(path, name, errors);
            check(path.Key(name), value);
        }
    }

    private static void Attribute(FieldPath path, DeviceAttribute attribute, FieldErrors errors)
    {
        var count = new object?[] { attribute.IntValue, attribute.BoolValue, attribute.StringValue, attribute.VersionValue }
            .Count(v => v is not null);
        if (count == 0 && attribute is { IntValues: null, BoolValues: null, StringValues: null, VersionValues: null })
            errors.Invalid(path, "", "exactly one value must be specified");
        if (attribute.StringValue?.Length > LongestValue) errors.Add(FieldError.TooLong(path.Child("string"), LongestValue));
        if (attribute.VersionValue?.Length > LongestValue) errors.Add(FieldError.TooLong(path.Child("version"), LongestValue));
        else if (attribute.VersionValue is { } version && !DeviceSelection.IsVersion(version))
            errors.Invalid(path.Child("version"), version, "must be a string compatible with semver.org spec 2.0.0");
        if (count > 1) errors.Invalid(path, InternalValue.Of(attribute), "exactly one value must be specified");
    }

    private static void Policy(FieldPath path, CapacityRequestPolicy? policy, bool isShared, FieldErrors errors)
    {
        if (policy is null) return;
        if (!isShared) errors.Forbidden(path, "allowMultipleAllocations must be true");
        if (policy is { ValidValues.Count: > 0, ValidRange: not null })
            errors.Forbidden(path,
                "exactly one policy can be specified, cannot specify \"validValues\" and \"validRange\" at the same time");
        if (policy.ValidValues?.Count > MostValidValues)
            errors.Add(FieldError.TooMany(path.Child("validValues"), policy.ValidValues.Count, MostValidValues));
        if (policy.Default is not { } amount)
        {
            if (policy.ValidValues?.Count > 0 || policy.ValidRange is not null)
                errors.Required(path.Child("default"), "required when validValues or validRange is defined");
        }
        else if ((policy.ValidValues is { Count: > 0 } values && values.All(v => v.CompareTo(amount) != 0))
            || amount < policy.ValidRange?.Min || amount > policy.ValidRange?.Max)
        {
            errors.Invalid(path.Child("default"), amount, "default value is not valid according to the requestPolicy");
        }
    }

    private static void Counters(FieldPath path, string member, string set, IReadOnlyDictionary<string, Counter>? counters,
        FieldErrors errors)
    {
        errors.IfSet(path.Child(member), set, NameRules.Dns1123Label);
        var at = path.Child("counters");
        if (counters is null) return;
        if (counters.Count == 0) errors.Required(at);
        else if (counters.Count > DeviceRules.MostItems) errors.Add(FieldError.TooMany(at, counters.Count, DeviceRules.MostItems));
        else foreach (var name in counters.Keys) errors.Rule(at.Key(name), name, NameRules.Dns1123Label(name));
    }
}
