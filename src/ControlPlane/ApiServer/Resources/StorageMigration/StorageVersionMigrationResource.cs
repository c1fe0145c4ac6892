using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Printing;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.StorageMigration;
using static MiniKube.ControlPlane.ApiServer.Printing.TableColumns;

namespace MiniKube.ControlPlane.ApiServer.Resources.StorageMigration;

internal static class StorageVersionMigrationResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<StorageVersionMigration>(),
        Gate = "StorageVersionMigrator",
        Strategy = new StorageVersionMigrationStrategy(),
        Printer = new StorageVersionMigrationTable(),
        StatusKeepsMetadata = true,
    };
}

/// <summary>The resource of a migration, the version at which it began, and its outcome never change.</summary>
internal sealed class StorageVersionMigrationStrategy : TypedStrategy<StorageVersionMigration>
{
    public override bool AllowUnconditionalUpdate => false;

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old)
    {
        var errors = new FieldErrors(c);
        StorageVersionMigrationStatus status = obj.As<StorageVersionMigration>().Status ?? new();
        StorageVersionMigrationStatus before = old.As<StorageVersionMigration>().Status ?? new();

        var version = FieldPath.Of("status", "resourceVersion");
        errors.IfSet(version, status.ResourceVersion,
            text => text[0] != '0' && text.All(char.IsAsciiDigit) ? null : $"resource version is not well formed: {text}");
        var conditions = FieldPath.Of("status", "conditions");
        ConditionRules.Check(status.Conditions, conditions, errors);
        if (before.ResourceVersion is { Length: > 0 })
            errors.Same(version, status.ResourceVersion, before.ResourceVersion);

        if (Has(status, "Succeeded") && Has(status, "Failed"))
            Refuse("Both success and failed conditions cannot be true at the same time");
        if (Has(before, "Succeeded") && !Has(status, "Succeeded"))
            Refuse("Success condition cannot be set to false once it is true");
        if (Has(before, "Failed") && !Has(status, "Failed"))
            Refuse("Failed condition cannot be set to false once it is true");
        return errors;

        void Refuse(string detail) => errors.Invalid(conditions, InternalValue.Of(status.Conditions), detail);
    }

    protected override void Validate(RequestContext c, StorageVersionMigration obj, FieldErrors errors)
    {
        FieldPath at = Spec.Child("resource");
        errors.RequireText(at.Child("resource"), obj.Spec?.Resource?.Resource, "resource is required to be set");
        errors.IfSet(at.Child("resource"), obj.Spec?.Resource?.Resource, NameRules.Dns1035Label);
        errors.IfSet(at.Child("group"), obj.Spec?.Resource?.Group, NameRules.Dns1123Subdomain);
    }

    protected override void ValidateUpdate(RequestContext c, StorageVersionMigration obj, StorageVersionMigration old, FieldErrors errors)
    {
        Validate(c, obj, errors);
        errors.SameJson(Spec, obj.Spec, old.Spec);
    }

    private static bool Has(StorageVersionMigrationStatus status, string type) =>
        status.Conditions?.Any(condition => condition.Type == type && condition.Status == "True") == true;
}

internal sealed class StorageVersionMigrationTable : TablePrinter<StorageVersionMigration>
{
    public override IReadOnlyList<TableColumn> Columns { get; } =
    [
        Text("Name", "Name of the object."),
        Text("Resource", "The resource whose objects are written again."),
        Text("Status", "Running, Succeeded or Failed."),
    ];

    protected override void Print(StorageVersionMigration obj, TableCells cells)
    {
        Condition? state = obj.Status?.Conditions?.LastOrDefault(c => c is { Status: "True", Type: "Running" or "Succeeded" or "Failed" });
        cells.Add(obj.Name);
        cells.Add(new GroupResource(obj.Spec?.Resource?.Group ?? "", obj.Spec?.Resource?.Resource ?? "").ToString());
        cells.Add(state?.Type ?? "Unknown");
    }
}
