using MiniKube.Machinery.Api.Cel.Costs;
using MiniKube.Machinery.Api.Cel.Evaluation;
using MiniKube.Machinery.Api.Cel.Values;
using MiniKube.Machinery.Api.Meta.Validation;
using static MiniKube.Machinery.Api.Cel.CelOverload;

namespace MiniKube.Machinery.Api.Cel.Libraries;

/// <summary>Asks whether a user may do something:
/// <c>authorizer.group('apps').resource('deployments').check('create').allowed()</c>.</summary>
public static class AuthorizerLibrary
{
    private const long CheckCost = 350_000;

    /// <summary>The maximum total length of the arguments of a check. The authorizer keeps them until the request ends.</summary>
    private const int CheckLength = 4096;

    private static readonly CelType Path = CelType.Opaque("kubernetes.authorization.PathCheck");
    private static readonly CelType Group = CelType.Opaque("kubernetes.authorization.GroupCheck");
    private static readonly CelType Decision = CelType.Opaque("kubernetes.authorization.Decision");

    /// <summary>The type of the variable <c>authorizer</c>.</summary>
    public static CelType Type { get; } = CelType.Opaque("kubernetes.authorization.Authorizer");

    /// <summary>The type of the variable <c>authorizer.requestResource</c>.</summary>
    public static CelType Resource { get; } = CelType.Opaque("kubernetes.authorization.ResourceCheck");

    internal static IEnumerable<CelOverload> All =>
    [
        Build("path", Type, Path,
            (check, path) => IsBlank(path) ? null : check with { Path = path }, "path must not be empty"),
        Build("group", Type, Group, (check, group) => check with { Group = group }),
        Method("serviceAccount", Type, [CelType.String, CelType.String], Type, ServiceAccount),
        Build("resource", Group, Resource,
            (check, resource) => IsBlank(resource) ? null : check with { Resource = resource }, "resource must not be empty"),
        Build("subresource", Resource, Resource, (check, subresource) => check with { Subresource = subresource }),
        Build("namespace", Resource, Resource, (check, name) => check with { Namespace = name }),
        Build("name", Resource, Resource, (check, name) => check with { Name = name }),
        Build("fieldSelector", Resource, Resource, (check, selector) => check with { FieldSelector = selector }),
        Build("labelSelector", Resource, Resource, (check, selector) => check with { LabelSelector = selector }),
        Method("check", Path, [CelType.String], Decision, Decide)
            with { Cost = CelCosts.Fixed(CheckCost), Charged = ChargeKind.Nominal },
        Method("check", Resource, [CelType.String], Decision, Decide)
            with { Cost = CelCosts.Fixed(CheckCost), Charged = ChargeKind.Nominal },
        Method("allowed", Decision, [], CelType.Bool, c => DecisionOf(c).IsAllowed),
        Method("reason", Decision, [], CelType.String, c => DecisionOf(c).Reason),
        Method("errored", Decision, [], CelType.Bool, c => DecisionOf(c).Error.Length > 0),
        Method("error", Decision, [], CelType.String, c => DecisionOf(c).Error),
    ];

    /// <summary>The value of the variable <c>authorizer</c>.</summary>
    public static CelValue Of(ICelAuthorizer authorizer) => new CheckObject(Type, authorizer, new CelAccess());

    /// <summary>The value of the variable <c>authorizer.requestResource</c>.</summary>
    public static CelValue Of(ICelAuthorizer authorizer, CelAccess resource) => new CheckObject(Resource, authorizer, resource);

    private static bool IsBlank(string text) => string.IsNullOrWhiteSpace(text);

    private static CelOverload Build(
        string name, CelType target, CelType result, Func<CelAccess, string, CelAccess?> add, string error = "") =>
        Method(name, target, [CelType.String], result, c =>
        {
            var check = (CheckObject)c[0].AsObject;
            return add(check.Access, c[1].AsString) is { } access
                ? new CheckObject(result, check.Authorizer, access)
                : CelValue.Fail(error);
        });

    private static CelValue ServiceAccount(CelCall call)
    {
        var (space, name) = (call[1].AsString, call[2].AsString);
        if (NameRules.Dns1123Subdomain(name) is not null) return CelValue.Fail("Invalid service account name");
        if (NameRules.Dns1123Label(space) is not null) return CelValue.Fail("Invalid service account namespace");
        var check = (CheckObject)call[0].AsObject;
        return new CheckObject(Type, check.Authorizer, check.Access with { ServiceAccount = $"system:serviceaccount:{space}:{name}" });
    }

    private static CelValue Decide(CelCall call)
    {
        var check = (CheckObject)call[0].AsObject;
        var access = check.Access with { Verb = call[1].AsString };
        if (access.Length > CheckLength) throw new CelLimitException(); // a failure policy could ignore an error value
        return new CelObject<CelDecision>(Decision, check.Authorizer.Decide(access));
    }

    private static CelDecision DecisionOf(CelCall call) => ((CelObject<CelDecision>)call[0].AsObject).Value;

    private sealed class CheckObject : CelObject
    {
        public CheckObject(CelType type, ICelAuthorizer authorizer, CelAccess access) =>
            (Type, Authorizer, Access, StepsToRead) = (type, authorizer, access, access.Length);

        public override CelType Type { get; }

        public ICelAuthorizer Authorizer { get; }

        public CelAccess Access { get; }

        public override bool IsEqualTo(CelObject other, CelBudget? budget) =>
            other is CheckObject check && Type.Name == check.Type.Name && Access == check.Access;
    }
}

/// <summary>Decides for expressions what a user may do.</summary>
public interface ICelAuthorizer
{
    CelDecision Decide(CelAccess access);
}

/// <param name="Reason">Why, if there is something to say.</param>
/// <param name="Error">Why there is no decision; empty where there is one.</param>
public sealed record CelDecision(bool IsAllowed, string Reason = "", string Error = "");

/// <summary>What an expression asks permission for: a path, or a resource.</summary>
public sealed record CelAccess
{
    public string Verb { get; init; } = "";

    /// <summary>Of a request that is not for a resource; empty for all others.</summary>
    public string Path { get; init; } = "";

    /// <summary>The user name of a service account to ask for in place of the user; empty for the user.</summary>
    public string ServiceAccount { get; init; } = "";

    public string Group { get; init; } = "";

    public string Resource { get; init; } = "";

    public string Subresource { get; init; } = "";

    public string Namespace { get; init; } = "";

    public string Name { get; init; } = "";

    public string FieldSelector { get; init; } = "";

    public string LabelSelector { get; init; } = "";

    internal int Length => Verb.Length + Path.Length + ServiceAccount.Length + Group.Length + Resource.Length + Subresource.Length
        + Namespace.Length + Name.Length + FieldSelector.Length + LabelSelector.Length;
}
