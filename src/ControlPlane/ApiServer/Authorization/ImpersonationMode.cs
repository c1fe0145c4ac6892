using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;

namespace MiniKube.ControlPlane.ApiServer.Authorization;

/// <summary>One way to be allowed to impersonate. The legacy mode needs the verb <c>impersonate</c> for each part of the identity.
/// A constrained mode needs <c>impersonate:MODE</c> for each part, and <c>impersonate-on:MODE:VERB</c> for the request.</summary>
internal sealed class ImpersonationMode
{
    private const string AuthenticationGroup = "authentication.k8s.io";
    private const string AccountPrefix = "system:serviceaccount:";

    private static readonly ImpersonationMode AssociatedNode = new("associated-node");
    private static readonly ImpersonationMode ArbitraryNode = new("arbitrary-node");
    private static readonly ImpersonationMode ServiceAccount = new("serviceaccount");
    private static readonly ImpersonationMode OtherUser = new("user-info");

    private readonly string? _name;

    private ImpersonationMode(string? name) => _name = name;

    public static ImpersonationMode Legacy { get; } = new(null);

    /// <summary>The verb of a constrained mode, such as <c>impersonate:user-info</c>. Null for the legacy mode.</summary>
    public string? Constraint => _name is null ? null : $"impersonate:{_name}";

    /// <summary>The modes that apply to an identity, in the order in which Kubernetes tries them.</summary>
    public static ImpersonationMode[] For(UserInfo wanted, UserInfo caller)
    {
        var node = NodeOf(wanted.Name);
        if (node is null && AccountOf(wanted.Name) is null)
            return [OtherUser, Legacy];

        if (wanted is not { Uid: "", Groups.Count: 0, Extra.Count: 0 })
            return [Legacy];

        if (node is null)
            return [ServiceAccount, Legacy];

        var nodesOfToken = caller.Extra.GetValueOrDefault(UserInfo.NodeOfToken) ?? [];
        var runsOnNode = AccountOf(caller.Name) is not null && nodesOfToken.SequenceEqual([node]);
        return runsOnNode ? [AssociatedNode, ArbitraryNode, Legacy] : [ArbitraryNode, Legacy];
    }

    /// <param name="request">What the caller wants to do as the other user.</param>
    /// <returns>Null if this mode allows it.</returns>
    public async ValueTask<StatusException?> CheckAsync(
        IAuthorizer authorizer, AuthorizationAttributes request, UserInfo wanted, CancellationToken cancellationToken)
    {
        foreach (var question in Questions(request, wanted))
        {
            if (_name is not null && WhyNeverAllowed(question) is { } reason)
                return Refusals.Forbidden(question, reason);

            var decision = await authorizer.AuthorizeAsync(question, cancellationToken);
            if (!decision.IsAllowed)
                return Refusals.Forbidden(question, decision.Reason);
        }

        return null;
    }

    /// <summary>The requested groups, and those that such a user always has.</summary>
    public IReadOnlyList<string> GroupsOf(UserInfo wanted)
    {
        var groups = wanted.Groups;
        if (this == AssociatedNode || this == ArbitraryNode)
            groups = [NodeIdentity.Group];
        else if (groups.Count == 0 && AccountOf(wanted.Name) is { } account)
            groups = ["system:serviceaccounts", $"system:serviceaccounts:{account.Namespace}"];

        var standard = wanted.Name == UserInfo.AnonymousName ? UserInfo.Unauthenticated : UserInfo.Authenticated;
        return groups.Contains(standard) || groups.Contains(UserInfo.Unauthenticated) ? groups : [.. groups, standard];
    }

    private IEnumerable<AuthorizationAttributes> Questions(AuthorizationAttributes request, UserInfo wanted)
    {
        if (_name is not null)
            yield return request with { Verb = $"impersonate-on:{_name}:{request.Verb}" };

        var part = new AuthorizationAttributes
        {
            User = request.User,
            Verb = Constraint ?? "impersonate",
            IsResourceRequest = true,
            Group = _name is null ? "" : AuthenticationGroup,
            Version = "v1",
        };
        yield return NameQuestion(part, wanted.Name);
        foreach (var group in wanted.Groups)
            yield return part with { Resource = "groups", Name = group };

        part = part with { Group = AuthenticationGroup };
        if (wanted.Uid.Length > 0)
            yield return part with { Resource = "uids", Name = wanted.Uid };

        foreach (var (key, values) in wanted.Extra)
        {
            foreach (var value in values)
                yield return part with { Resource = "userextras", Subresource = key, Name = value };
        }
    }

    private AuthorizationAttributes NameQuestion(AuthorizationAttributes part, string name)
    {
        if (this == AssociatedNode)
            return part with { Resource = "nodes", Name = "*" };

        if (this == ArbitraryNode)
            return part with { Resource = "nodes", Name = NodeOf(name)! };

        return AccountOf(name) is { } account
            ? part with { Resource = "serviceaccounts", Namespace = account.Namespace, Name = account.Name }
            : part with { Resource = "users", Name = name };
    }

    /// <summary>The parts of an identity that no constrained mode grants.</summary>
    private string? WhyNeverAllowed(AuthorizationAttributes question) => question switch
    {
        _ when question.Verb != Constraint => null,
        { Resource: "groups", Name: UserInfo.Masters } => "impersonating the system:masters group is not allowed",
        { Resource: "userextras", Name: "" } => "impersonating the empty string value in extra is not allowed",
        { Resource: "userextras" } when NameRules.DomainPrefixedPath(question.Subresource) is { } complaint =>
            $"impersonating an invalid key in extra is not allowed: extra.key: Invalid value: \"{question.Subresource}\": {complaint}",
        _ => null,
    };

    private static string? NodeOf(string user)
    {
        var name = user.StartsWith(NodeIdentity.Prefix, StringComparison.Ordinal) ? user[NodeIdentity.Prefix.Length..] : "";
        return NameRules.Dns1123Subdomain(name) is null ? name : null;
    }

    private static (string Namespace, string Name)? AccountOf(string user)
    {
        if (!user.StartsWith(AccountPrefix, StringComparison.Ordinal))
            return null;

        var parts = user[AccountPrefix.Length..].Split(':');
        return parts is [{ Length: > 0 }, { Length: > 0 }] ? (parts[0], parts[1]) : null;
    }
}
