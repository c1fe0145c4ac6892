using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.ApiServer.Resources.Devices;

/// <summary>Defaults and validation of the spec of a claim, for claims and their templates.</summary>
internal static class DeviceClaimRules
{
    /// <summary>Of one claim. Each expression is compiled for each request to the server.</summary>
    private const int MostExpressionLength = 50_000;

    private const int MostAlternatives = 8;
    private const string OneForm = "exactly one of `exactly` or `firstAvailable` is required";
    private const string AdminAccessLabel = "resource.kubernetes.io/admin-access";

    /// <summary>A request for a number of devices is for one device unless it names a count.</summary>
    /// <returns>The same reference if nothing is missing.</returns>
    public static ResourceClaimSpec? Default(ResourceClaimSpec? spec)
    {
        var requests = (spec?.Devices?.Requests).Map(Default);
        return ReferenceEquals(requests, spec?.Devices?.Requests)
            ? spec
            : spec! with { Devices = spec.Devices! with { Requests = requests } };
    }

    public static void Check(FieldPath spec, DeviceClaim? claim, FieldErrors errors)
    {
        var path = spec.Child("devices");
        if (ExpressionLength(claim) > MostExpressionLength)
        {
            errors.Forbidden(path, $"all expressions together must have at most {MostExpressionLength} characters");
            return;
        }

        errors.Each(path.Child("requests"), claim?.Requests, DeviceRules.MostItems, (at, r) => Request(at, r, errors), r => r.Name);
        var names = RequestNames(claim);
        errors.Each(path.Child("constraints"), claim?.Constraints, DeviceRules.MostItems, (at, constraint) =>
        {
            References(at, constraint.Requests, names, errors);
            Constraint(at, constraint, errors);
        });
        errors.Each(path.Child("config"), claim?.Config, DeviceRules.MostItems, (at, config) =>
        {
            References(at, config.Requests, names, errors);
            DeviceRules.Configuration(at, config.Opaque, errors);
        });
    }

    private static int ExpressionLength(DeviceClaim? claim) => (claim?.Requests ?? [])
        .SelectMany(r => (r.FirstAvailable ?? []).SelectMany(s => s.Selectors ?? []).Concat(r.Exactly?.Selectors ?? []))
        .Sum(s => s.Cel?.Expression.Length ?? 0);

    /// <summary>The names of the requests, and those of their alternatives as <c>request/alternative</c>.</summary>
    public static HashSet<string> RequestNames(DeviceClaim? claim) =>
        [.. (claim?.Requests ?? []).Where(r => r.Name.Length <= NameRules.LabelMax)
            .SelectMany(r => (r.FirstAvailable ?? []).Select(s => $"{r.Name}/{s.Name}").Prepend(r.Name))];

    public static void References(FieldPath path, IReadOnlyList<string>? requests, HashSet<string> names, FieldErrors errors) =>
        errors.Each(path.Child("requests"), requests, DeviceRules.MostItems, (at, name) => Reference(at, name, names, errors), n => n);

    public static void Reference(FieldPath path, string name, HashSet<string> names, FieldErrors errors)
    {
        if (!names.Contains(name))
            errors.Invalid(path, name,
                "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'");
    }

    /// <summary>The path of the first request for administrative access; null if there is none.</summary>
    public static FieldPath? AdminAccess(FieldPath spec, DeviceClaim? claim) => (claim?.Requests ?? []).Index()
        .Where(r => r.Item.Exactly?.AdminAccess == true)
        .Select(r => spec.Child("devices").Child("requests").Index(r.Index).Child("adminAccess"))
        .FirstOrDefault();

    /// <summary>Administrative access reaches devices that others use, so a label of the namespace has to allow it.</summary>
    /// <param name="wanted">Where the object asks for it; null if it does not.</param>
    /// <exception cref="StatusException">422: the namespace does not allow it.</exception>
    public static async ValueTask<IAllocation?> AuthorizeAsync(RequestContext c, FieldPath? wanted, CancellationToken cancellationToken)
    {
        if (wanted is null) return null;
        var ns = await c.Objects.GetFreshAsync(c.Objects.Resource("", "namespaces"), "", c.Namespace, cancellationToken);
        if (ns?.Metadata.Labels.GetValueOrDefault(AdminAccessLabel) == "true") return null;
        throw ApiErrors.Invalid(new(c.Resource.Group, c.Resource.Kind), c.Name,
            [FieldError.Forbidden(wanted,
                $"admin access to devices requires the `{AdminAccessLabel}: true` label on the containing namespace")]);
    }

    private static DeviceRequest Default(DeviceRequest request)
    {
        if (request.Exactly is { } exactly && LacksCount(exactly)) request = request with { Exactly = exactly with { Count = 1 } };
        var alternatives = request.FirstAvailable.Map(a => LacksCount(a) ? a with { Count = 1 } : a);
        return ReferenceEquals(alternatives, request.FirstAvailable) ? request : request with { FirstAvailable = alternatives };
    }

    private static bool LacksCount(IDeviceDemand demand) => demand is { AllocationMode: "ExactCount", Count: null or 0 };

    private static void Request(FieldPath path, DeviceRequest request, FieldErrors errors)
    {
        errors.IfPresent(path.Child("name"), request.Name, NameRules.Dns1123Label);
        var hasAlternatives = request.FirstAvailable?.Count > 0;
        if (request.Exactly is null && !hasAlternatives) errors.Required(path, OneForm);
        else if (request.Exactly is not null && hasAlternatives) errors.Invalid(path, null, $"{OneForm}, but multiple fields are set");
        else if (request.Exactly is { } exactly) Demand(path.Child("exactly"), exactly, errors);
        else errors.Each(path.Child("firstAvailable"), request.FirstAvailable, MostAlternatives, Alternative, a => a.Name);

        void Alternative(FieldPath at, DeviceSubRequest alternative)
        {
            errors.IfPresent(at.Child("name"), alternative.Name, NameRules.Dns1123Label);
            Demand(at, alternative, errors);
        }
    }

    private static void Demand(FieldPath path, IDeviceDemand demand, FieldErrors errors)
    {
        errors.IfSet(path.Child("deviceClassName"), demand.DeviceClassName, NameRules.Dns1123Subdomain);
        DeviceRules.Selectors(path.Child("selectors"), demand.Selectors, errors);
        if (demand is { AllocationMode: "All", Count: not (null or 0) })
            errors.Invalid(path.Child("count"), demand.Count, "must not be specified when allocationMode is 'All'");
        if (demand is { AllocationMode: "ExactCount", Count: <= 0 })
            errors.Invalid(path.Child("count"), demand.Count, "must be greater than zero");
        DeviceRules.Tolerations(path.Child("tolerations"), demand.Tolerations, errors);
    }

    private static void Constraint(FieldPath path, DeviceConstraint constraint, FieldErrors errors)
    {
        const string OneAttribute = "exactly one of \"matchAttribute\" or \"distinctAttribute\" is required";
        var at = path.Child(constraint.MatchAttribute is null ? "distinctAttribute" : "matchAttribute");
        if ((constraint.MatchAttribute ?? constraint.DistinctAttribute) is not { } name) errors.Required(path, OneAttribute);
        else if (constraint is { MatchAttribute: not null, DistinctAttribute: not null })
            errors.Invalid(path, null, $"{OneAttribute}, but multiple fields are set");
        else if (name.Contains('/', StringComparison.Ordinal)) DeviceRules.QualifiedName(at, name, errors);
        else errors.Invalid(at, name, "a fully qualified name must be a domain and a name separated by a slash");
    }
}
