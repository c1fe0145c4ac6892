using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.ApiServer.Resources.Devices;

/// <summary>Validation of the status of a claim.</summary>
internal static class AllocationRules
{
    private const int MostConfigurations = 64;
    private const int MostConditions = 8;
    private const int MostAddresses = 16;
    private const int LongestInterfaceName = 256;
    private const int LongestHardwareAddress = 128;

    private static readonly FieldPath Status = FieldPath.Of("status");
    private static readonly FieldPath Results = FieldPath.Of("status", "allocation", "devices", "results");

    public static void Check(ResourceClaim claim, ResourceClaimStatus? old, FieldErrors errors)
    {
        var status = claim.Status ?? new ResourceClaimStatus();
        var (consumers, reservedFor) = (status.ReservedFor ?? [], Status.Child("reservedFor"));
        errors.Each(reservedFor, consumers, DeviceClaims.MaxConsumers, (_, _) => { }, c => c.Uid);
        if (consumers.Count > 0 && status.Allocation is null)
            errors.Forbidden(reservedFor, "may not be specified when `allocated` is not set");
        else if (claim.Metadata?.DeletionTimestamp is not null
            && consumers.ExceptBy((old?.ReservedFor ?? []).Select(c => c.Uid), c => c.Uid).Any())
            errors.Forbidden(reservedFor, "new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set");

        var allocated = Allocated(status);
        errors.Each(Status.Child("devices"), status.Devices, int.MaxValue, (at, device) => Report(at, device, allocated, errors), Id);
        if (status.Allocation is not { } allocation) return;
        if (old?.Allocation is { } before && !JsonEquality.Same(allocation, before))
            errors.Invalid(Status.Child("allocation"), JsonEquality.ToNode(allocation), FieldErrors.Immutable);
        else Allocation(allocation, DeviceClaimRules.RequestNames(claim.Spec?.Devices), errors);
    }

    /// <summary>Removes what drivers have reported about devices that this change deallocates.</summary>
    public static ResourceClaim WithoutDeallocated(ResourceClaim claim, ResourceClaimStatus? old)
    {
        if (claim.Status is not { Devices: { } reports } status) return claim;
        var gone = Allocated(old);
        gone.ExceptWith(Allocated(status));
        AllocatedDeviceStatus[] kept = [.. reports.Where(r => !gone.Contains(Id(r)))];
        return kept.Length == reports.Count ? claim : claim with { Status = status with { Devices = kept.Length == 0 ? null : kept } };
    }

    /// <summary>The path of the first device that is allocated with administrative access; null if there is none.</summary>
    public static FieldPath? AdminAccess(ResourceClaimStatus? status) => (status?.Allocation?.Devices?.Results ?? []).Index()
        .Where(r => r.Item.AdminAccess == true)
        .Select(r => Results.Index(r.Index).Child("adminAccess"))
        .FirstOrDefault();

    private static HashSet<string> Allocated(ResourceClaimStatus? status) =>
        [.. (status?.Allocation?.Devices?.Results ?? []).Select(r => Id(r.Driver, r.Pool, r.Device, r.ShareID))];

    private static string Id(AllocatedDeviceStatus report) => Id(report.Driver, report.Pool, report.Device, report.ShareID);

    private static string Id(string driver, string pool, string device, string? share) =>
        share is null ? $"{driver}/{pool}/{device}" : $"{driver}/{pool}/{device}/{share}";

    private static void Allocation(AllocationResult allocation, HashSet<string> requests, FieldErrors errors)
    {
        var path = Status.Child("allocation");
        errors.Each(Results, allocation.Devices?.Results, DeviceRules.MostItems, (at, result) =>
        {
            DeviceClaimRules.Reference(at.Child("request"), result.Request, requests, errors);
            DeviceRules.Driver(at.Child("driver"), result.Driver, errors);
            DeviceRules.Pool(at.Child("pool"), result.Pool, errors);
            errors.IfSet(at.Child("device"), result.Device, NameRules.Dns1123Label);
            DeviceRules.BindingConditions(at, result.BindingConditions ?? [], result.BindingFailureConditions ?? [], errors);
            DeviceRules.Tolerations(at.Child("tolerations"), result.Tolerations, errors);
            errors.IfSet(at.Child("shareID"), result.ShareID, Uuid);
        });
        errors.Each(path.Child("devices").Child("config"), allocation.Devices?.Config, MostConfigurations, (at, config) =>
        {
            DeviceClaimRules.References(at, config.Requests, requests, errors);
            DeviceRules.Configuration(at, config.Opaque, errors);
        });
        if (allocation.NodeSelector is { } selector) AffinityRules.Selector(selector, path.Child("nodeSelector"), errors);
    }

    private static string? Uuid(string text) => Guid.TryParse(text, out var id) && id.ToString("D") == text
        ? null
        : "uid must be in RFC 4122 normalized form, `xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx` with lowercase hexadecimal characters";

    private static void Report(FieldPath path, AllocatedDeviceStatus report, HashSet<string> allocated, FieldErrors errors)
    {
        if (!allocated.Contains(Id(report))) errors.Invalid(path, Id(report), "must be an allocated device in the claim");
        errors.Each<Condition>(path.Child("conditions"), report.Conditions, MostConditions,
            (at, condition) => errors.IfSet(at.Child("type"), condition.Type, NameRules.QualifiedName), c => c.Type);
        DeviceRules.DriverData(path.Child("data"), report.Data, errors);
        if (report.NetworkData is not { } network) return;
        var at = path.Child("networkData");
        if (network.InterfaceName?.Length > LongestInterfaceName)
            errors.Add(FieldError.TooLong(at.Child("interfaceName"), LongestInterfaceName));
        if (network.HardwareAddress?.Length > LongestHardwareAddress)
            errors.Add(FieldError.TooLong(at.Child("hardwareAddress"), LongestHardwareAddress));
        errors.Each(at.Child("ips"), network.Ips, MostAddresses, (item, ip) => errors.Rule(item, ip, NameRules.Cidr(ip)), ip => ip);
    }
}
