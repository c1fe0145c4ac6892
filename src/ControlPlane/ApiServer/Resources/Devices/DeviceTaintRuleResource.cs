using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Printing;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Devices;
using static MiniKube.ControlPlane.ApiServer.Printing.TableColumns;

namespace MiniKube.ControlPlane.ApiServer.Resources.Devices;

internal static class DeviceTaintRuleResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<DeviceTaintRule>(),
        Gate = "DRADeviceTaintRules",
        Strategy = new DeviceTaintRuleStrategy(),
        Printer = new DeviceTaintRuleTable(),
        StatusKeepsMetadata = true,
    };
}

internal sealed class DeviceTaintRuleStrategy : TypedStrategy<DeviceTaintRule>
{
    private const int MaxConditions = 8;

    public override bool TracksGeneration => true;

    public override bool AllowUnconditionalUpdate => false;

    /// <summary>Tolerations count from the time at which a taint was added, so a new effect gets a new time.</summary>
    public override void PrepareForUpdate(RequestContext c, ApiObject obj, ApiObject old)
    {
        DeviceTaintRule rule = obj.As<DeviceTaintRule>();
        DeviceTaint? before = old.As<DeviceTaintRule>().Spec?.Taint;
        if (rule.Spec?.Taint is { } taint && taint.Effect != before?.Effect && taint.TimeAdded == before?.TimeAdded)
            rule = rule with { Spec = rule.Spec with { Taint = taint with { TimeAdded = null } } };
        obj.Set(PrepareForCreate(c, rule));
        base.PrepareForUpdate(c, obj, old);
    }

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old)
    {
        var errors = new FieldErrors(c);
        var path = FieldPath.Of("status", "conditions");
        var conditions = obj.As<DeviceTaintRule>().Status?.Conditions ?? [];
        ConditionRules.Check(conditions, path, errors);
        if (conditions.Count > MaxConditions)
            errors.Add(FieldError.TooMany(path, conditions.Count, MaxConditions));
        return errors;
    }

    protected override DeviceTaintRule PrepareForCreate(RequestContext c, DeviceTaintRule obj) =>
        obj.Spec?.Taint is { TimeAdded: null } taint
            ? obj with { Spec = obj.Spec with { Taint = taint with { TimeAdded = new Time(c.Time.GetUtcNow()) } } }
            : obj;

    protected override void Validate(RequestContext c, DeviceTaintRule obj, FieldErrors errors)
    {
        FieldPath at = Spec.Child("deviceSelector");
        DeviceTaintSelector? selector = obj.Spec?.DeviceSelector;
        if (selector?.Driver is { } driver)
            DeviceRules.Driver(at.Child("driver"), driver, errors);
        if (selector?.Pool is { } pool)
            DeviceRules.Pool(at.Child("pool"), pool, errors);
        errors.IfPresent(at.Child("device"), selector?.Device, NameRules.Dns1123Label);
        errors.IfSet(Spec.Child("taint").Child("key"), obj.Spec?.Taint?.Key, NameRules.QualifiedName);
        errors.IfSet(Spec.Child("taint").Child("value"), obj.Spec?.Taint?.Value, NameRules.LabelValue);
    }
}

internal sealed class DeviceTaintRuleTable : TablePrinter<DeviceTaintRule>
{
    public override IReadOnlyList<TableColumn> Columns { get; } =
    [
        Name,
        Text("Key", "The key of the taint."),
        Text("Value", "The value of the taint."),
        Text("Effect", "What the taint does to pods that do not tolerate it."),
        Text("TimeAdded", "Time since the taint was added."),
        Age,
    ];

    protected override void Print(DeviceTaintRule obj, TableCells cells)
    {
        DeviceTaint? taint = obj.Spec?.Taint;
        cells.Add(obj.Name);
        cells.Add(taint?.Key);
        cells.Add(taint?.Value);
        cells.Add(taint?.Effect);
        cells.Add(taint?.TimeAdded is { } added ? Ages.Since(added, cells.Now) : "");
        cells.Add(Ages.Since(obj.Metadata?.CreationTimestamp, cells.Now));
    }
}
