using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.ApiRegistration;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiRegistration;

public static class APIServiceResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<APIService>(),
        Strategy = new APIServiceStrategy(),
        Printer = new APIServiceTable(),
        StoragePrefix = "apiregistration.k8s.io/apiservices",
    };
}

/// <summary>Names are <c>version.group</c>. The groups that this server serves itself cannot be given to another server.</summary>
public sealed class APIServiceStrategy : TypedStrategy<APIService>
{
    private const int HighestGroupPriority = 20_000;
    private const int HighestVersionPriority = 1000;

    private static FieldPath Service => Spec.Child("service");

    public override bool AllowUnconditionalUpdate => false;

    public override string? CheckName(string name, bool prefix) => Names.PathSegment(name, prefix);

    protected override APIService PrepareForCreate(RequestContext c, APIService obj)
    {
        APIService created = obj with { Status = new APIServiceStatus() };
        return obj.Spec?.Service is null ? created.With(Availability.Local, c.Time.GetUtcNow()) : created;
    }

    protected override void Validate(RequestContext c, APIService obj, FieldErrors errors)
    {
        APIServiceSpec spec = obj.Spec ?? new APIServiceSpec();
        (string group, string version) = (spec.Group ?? "", spec.Version ?? "");
        if (obj.Name.Length > 0 && obj.Name != $"{version}.{group}")
            errors.Invalid(FieldPath.Of("metadata", "name"), obj.Name, $"must be `spec.version+\".\"+spec.group`: \"{version}.{group}\"");
        if (group.Length == 0 && version != "v1")
            errors.Required(Spec.Child("group"), "only v1 may have an empty group and it better be legacy kube");
        if (group.Length > 0)
            errors.Rule(Spec.Child("group"), group, NameRules.Dns1123Subdomain(group));
        errors.Rule(Spec.Child("version"), version, NameRules.Dns1035Label(version));
        if (spec.GroupPriorityMinimum is <= 0 or > HighestGroupPriority)
            errors.Invalid(Spec.Child("groupPriorityMinimum"), spec.GroupPriorityMinimum, "must be positive and less than 20000");
        if (spec.VersionPriority is <= 0 or > HighestVersionPriority)
            errors.Invalid(Spec.Child("versionPriority"), spec.VersionPriority, "must be positive and less than 1000");
        if (spec.Service is null)
            CheckLocal(spec, errors);
        else
            CheckRemote(spec, spec.Service, errors);
    }

    private static void CheckLocal(APIServiceSpec spec, FieldErrors errors)
    {
        if (spec.CaBundle is { Length: > 0 } bundle)
            errors.Invalid(Spec.Child("caBundle"), $"{bundle.Length} bytes", "local APIServices may not have a caBundle");
        if (spec.InsecureSkipTLSVerify == true)
            errors.Invalid(Spec.Child("insecureSkipTLSVerify"), true, "local APIServices may not have insecureSkipTLSVerify");
    }

    private static void CheckRemote(APIServiceSpec spec, ApiServiceReference service, FieldErrors errors)
    {
        if (ResourceTable.All.Any(r => r.Group == (spec.Group ?? "")))
            errors.Forbidden(Service, $"the API server serves the group \"{spec.Group}\" itself");
        // Both become parts of a host name.
        errors.RequireText(Service.Child("namespace"), service.Namespace);
        if (!string.IsNullOrEmpty(service.Namespace))
            errors.Rule(Service.Child("namespace"), service.Namespace, NameRules.Dns1123Label(service.Namespace));
        errors.RequireText(Service.Child("name"), service.Name);
        if (!string.IsNullOrEmpty(service.Name))
            errors.Rule(Service.Child("name"), service.Name, NameRules.Dns1123Label(service.Name));
        errors.Port(Service.Child("port"), service.Port ?? 0);
        if (spec.CaBundle is not { Length: > 0 } bundle)
            return;
        if (spec.InsecureSkipTLSVerify == true)
            errors.Invalid(Spec.Child("insecureSkipTLSVerify"), true, "may not be true if caBundle is present");
        WebhookClientRules.CheckBundle(bundle, Spec.Child("caBundle"), errors);
    }
}
