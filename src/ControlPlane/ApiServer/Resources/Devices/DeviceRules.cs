using System.Text;
using System.Text.Json;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.ApiServer.Resources.Devices;

/// <summary>Validation of what classes, claims and slices have in common. Members that the schema requires are reported by it.</summary>
internal static class DeviceRules
{
    public const int MostItems = 32;

    private const int LongestDomain = 63;
    private const int LongestId = 32;
    private const int MostConditions = 4;
    private const int MostParameterBytes = 10 * 1024;

    public static void Selectors(FieldPath path, IReadOnlyList<DeviceSelector>? selectors, FieldErrors errors) =>
        errors.Each(path, selectors, MostItems, (at, selector) =>
        {
            if (selector.Cel is not { Expression: var expression }) errors.Required(at.Child("cel"));
            else if (DeviceSelection.Check(at.Child("cel").Child("expression"), expression) is { } error) errors.Add(error);
        });

    public static void Configuration(FieldPath path, OpaqueDeviceConfiguration? opaque, FieldErrors errors)
    {
        if (opaque is null)
        {
            errors.Required(path.Child("opaque"));
            return;
        }

        Driver(path.Child("opaque").Child("driver"), opaque.Driver, errors);
        DriverData(path.Child("opaque").Child("parameters"), opaque.Parameters, errors);
    }

    public static void DriverData(FieldPath path, JsonElement? data, FieldErrors errors)
    {
        if (data is not { } value) return;
        if (Encoding.UTF8.GetByteCount(value.GetRawText()) > MostParameterBytes) errors.Add(FieldError.TooLong(path, MostParameterBytes));
        else if (value.ValueKind != JsonValueKind.Object) errors.Invalid(path, "<value omitted>", "must be a valid JSON object");
    }

    public static void Driver(FieldPath path, string name, FieldErrors errors)
    {
        if (name.Length > LongestDomain) errors.Add(FieldError.TooLong(path, LongestDomain));
        else errors.RequireValid(path, name, NameRules.Dns1123Subdomain);
    }

    public static void Pool(FieldPath path, string name, FieldErrors errors)
    {
        errors.RequireText(path, name);
        if (name.Length > NameRules.SubdomainMax) errors.Add(FieldError.TooLong(path, NameRules.SubdomainMax));
        if (name.Length > 0)
            foreach (var part in name.Split('/')) errors.Rule(path, part, NameRules.Dns1123Subdomain(part));
    }

    /// <summary>The name of an attribute or capacity: an identifier, which a domain and a slash may precede.</summary>
    public static void QualifiedName(FieldPath path, string name, FieldErrors errors)
    {
        var slash = name.IndexOf('/', StringComparison.Ordinal);
        if (slash == 0) errors.Required(path, "the domain must not be empty");
        else if (slash > 0) Driver(path, name[..slash], errors);
        var id = name[(slash + 1)..];
        if (id.Length == 0) errors.Required(path, "the name must not be empty");
        else if (id.Length > LongestId) errors.Add(FieldError.TooLong(path, LongestId));
        else if (char.IsAsciiDigit(id[0]) || !id.All(c => c == '_' || char.IsAsciiLetterOrDigit(c)))
            errors.Invalid(path, id, "a valid C identifier must start with alphabetic character or '_', followed by a string of "
                + "alphanumeric characters or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName', regex used for validation is "
                + "'[A-Za-z_][A-Za-z0-9_]*')");
    }

    public static void Tolerations(FieldPath path, IReadOnlyList<DeviceToleration>? tolerations, FieldErrors errors) =>
        errors.Each(path, tolerations, (at, toleration) =>
        {
            errors.IfSet(at.Child("key"), toleration.Key, NameRules.QualifiedName);
            errors.IfSet(at.Child("value"), toleration.Value,
                toleration.Operator == "Exists" ? _ => "must be empty for operator `Exists`" : NameRules.LabelValue);
        });

    /// <summary>Conditions for success and for failure are given together, or not at all.</summary>
    public static void BindingConditions(FieldPath path, IReadOnlyList<string> success, IReadOnlyList<string> failure, FieldErrors errors)
    {
        var (successAt, failureAt) = (path.Child("bindingConditions"), path.Child("bindingFailureConditions"));
        errors.Each(successAt, success, MostConditions, Check, type => type);
        errors.Each(failureAt, failure, MostConditions, Check, type => type);
        if (success.Count == 0 && failure.Count > 0)
            errors.Invalid(successAt, null, "bindingConditions are required to use bindingFailureConditions");
        if (failure.Count == 0 && success.Count > 0)
            errors.Invalid(failureAt, null, "bindingFailureConditions are required to use bindingConditions");

        void Check(FieldPath at, string type) => errors.Rule(at, type, NameRules.QualifiedName(type));
    }
}
