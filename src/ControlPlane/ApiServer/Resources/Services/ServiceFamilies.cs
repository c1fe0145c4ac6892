using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Services;

/// <summary>The address families of a Service follow from its policy, the families and addresses that it names, and those of the cluster.
/// </summary>
internal static class ServiceFamilies
{
    private const string Single = "SingleStack";
    private const string Required = "RequireDualStack";
    private static readonly FieldPath Policy = FieldPath.Of("spec").Child("ipFamilyPolicy");
    private static readonly FieldPath Families = FieldPath.Of("spec").Child("ipFamilies");
    private static readonly FieldPath Addresses = FieldPath.Of("spec").Child("clusterIPs");

    /// <returns>The spec with its policy and families.</returns>
    /// <exception cref="StatusException">422: they contradict each other, or the cluster does not have them.</exception>
    public static ServiceSpec Fill(ServiceSpec spec, ServiceSpec? old, IReadOnlyList<IpFamily> ofCluster, string name)
    {
        // The endpoints of such a Service are written by users, and can be anywhere.
        bool isExternal = spec.ClusterIP == ServiceTypes.Headless && (spec.Selector?.Count ?? 0) == 0;
        IReadOnlyList<IpFamily> available = isExternal ? IpFamily.All : ofCluster;
        spec = Downgraded(spec with { IpFamilyPolicy = spec.IpFamilyPolicy ?? (isExternal ? Required : Single) }, old);
        if ((Contradiction(spec) ?? PolicyError(spec, old) ?? Unavailable(spec, available)) is { } error)
            throw ApiErrors.Invalid(new GroupKind("", "Service"), name, [error]);
        IEnumerable<string> families = (spec.IpFamilies ?? [])
            .Concat((spec.ClusterIPs ?? []).Select(ip => IpFamily.Of(ip)?.Name).OfType<string>())
            .Concat(available.Select(f => f.Name));
        return spec with { IpFamilies = [.. families.Distinct().Take(spec.IpFamilyPolicy == Single ? 1 : 2)] };
    }

    /// <summary>A secondary address and family can be added and removed, but nothing can be replaced.</summary>
    public static void CheckUpdate(ServiceSpec spec, ServiceSpec old, FieldErrors errors)
    {
        Unchanged(Addresses, spec.ClusterIPs, old.ClusterIPs);
        if (spec.ClusterIP != ServiceTypes.Headless)
            Unchanged(Families, spec.IpFamilies, old.IpFamilies);

        void Unchanged(FieldPath path, IReadOnlyList<string>? now, IReadOnlyList<string>? before)
        {
            for (int i = 0; i < Math.Min(now?.Count ?? 0, before?.Count ?? 0); i++)
                if (now![i] != before![i])
                    errors.Invalid(path.Index(i), List(now), "may not change once set");
        }
    }

    /// <summary>To release the secondary address, it is enough to change the policy.</summary>
    private static ServiceSpec Downgraded(ServiceSpec spec, ServiceSpec? old) => spec.IpFamilyPolicy != Single || old is null ? spec
        : spec with
        {
            ClusterIPs = FirstIfSame(spec.ClusterIPs, old.ClusterIPs),
            IpFamilies = FirstIfSame(spec.IpFamilies, old.IpFamilies),
        };

    private static IReadOnlyList<string>? FirstIfSame(IReadOnlyList<string>? now, IReadOnlyList<string>? before) =>
        now is [var first, _] && now.SequenceEqual(before ?? []) ? [first] : now;

    private static FieldError? Contradiction(ServiceSpec spec)
    {
        (IReadOnlyList<string> addresses, IReadOnlyList<string> families) = (spec.ClusterIPs ?? [], spec.IpFamilies ?? []);
        if (addresses.Count > 2)
            return FieldError.Invalid(Addresses, List(addresses), "may only hold up to 2 values");
        if (addresses.Count == 2 && addresses.Contains(ServiceTypes.Headless))
            return FieldError.Invalid(Addresses, List(addresses), "'None' must be the first and only value");
        if (addresses is [var one, var other] && IpFamily.Of(one) is { } both && IpFamily.Of(other) == both)
            return FieldError.Invalid(Addresses, List(addresses), "may specify no more than one IP for each IP family");
        for (int i = 0; i < families.Count; i++)
        {
            if (IpFamily.Named(families[i]) is not { } family)
                return FieldError.NotSupported(Families.Index(i), families[i], [.. IpFamily.All.Select(f => f.Name)]);
            if (families.Take(i).Contains(families[i]))
                return FieldError.Duplicate(Families.Index(i), families[i]);
            if (i < addresses.Count && IpFamily.Of(addresses[i]) is { } actual && actual != family)
                return FieldError.Invalid(Addresses.Index(i), addresses[i],
                    $"expected an {family} address as indicated by `ipFamilies[{i}]`");
        }
        return null;
    }

    private static FieldError? PolicyError(ServiceSpec spec, ServiceSpec? old)
    {
        const string MustBeDual = "must be 'RequireDualStack' or 'PreferDualStack' when multiple";
        string? problem = (spec.IpFamilyPolicy == Single, spec, old) switch
        {
            (true, { ClusterIPs.Count: 2 }, _) => $"{MustBeDual} cluster IPs are specified",
            (true, { IpFamilies.Count: 2 }, _) => $"{MustBeDual} IP families are specified",
            (false, { ClusterIPs.Count: 1 }, { ClusterIPs.Count: 2 }) => "must be 'SingleStack' to release the secondary cluster IP",
            (false, { IpFamilies.Count: 1 }, { IpFamilies.Count: 2 }) => "must be 'SingleStack' to release the secondary IP family",
            _ => null,
        };
        return problem is null ? null : FieldError.Invalid(Policy, spec.IpFamilyPolicy, problem);
    }

    private static FieldError? Unavailable(ServiceSpec spec, IReadOnlyList<IpFamily> available)
    {
        for (int i = spec.IpFamilies?.Count ?? 0; i < (spec.ClusterIPs?.Count ?? 0); i++)
            if (IpFamily.Of(spec.ClusterIPs![i]) is { } family && !available.Contains(family))
                return FieldError.Invalid(Addresses.Index(i), List(spec.ClusterIPs), $"{family} is not configured on this cluster");
        if (spec.IpFamilyPolicy == Required && available.Count < 2)
            return FieldError.Invalid(Policy, Required, "this cluster is not configured for dual-stack services");
        for (int i = 0; i < (spec.IpFamilies?.Count ?? 0); i++)
            if (available.All(f => f.Name != spec.IpFamilies![i]))
                return FieldError.Invalid(Families.Index(i), spec.IpFamilies![i], "not configured on this cluster");
        return null;
    }

    private static JsonArray List(IReadOnlyList<string> values) => new([.. values.Select(v => (JsonNode)v)]);
}
