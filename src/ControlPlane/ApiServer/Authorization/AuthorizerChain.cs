using MiniKube.ControlPlane.ApiServer.Identity;

namespace MiniKube.ControlPlane.ApiServer.Authorization;

/// <summary>Asks each authorizer in turn until one has an opinion. If none has, the decision contains all their reasons.</summary>
public sealed class AuthorizerChain(IReadOnlyList<IAuthorizer> authorizers) : IAuthorizer
{
    public bool IsExternal => authorizers.Any(a => a.IsExternal);

    public async ValueTask<AuthorizationDecision> AuthorizeAsync(AuthorizationAttributes attributes, CancellationToken cancellationToken)
    {
        List<string>? reasons = null;
        var hasFailed = false;
        foreach (var authorizer in authorizers)
        {
            var decision = await authorizer.AuthorizeAsync(attributes, cancellationToken);
            if (decision.Verdict != AuthorizationVerdict.NoOpinion) return decision;
            hasFailed |= decision.HasFailed;
            if (!string.IsNullOrEmpty(decision.Reason)) (reasons ??= []).Add(decision.Reason);
        }

        return AuthorizationDecision.NoOpinion(reasons is null ? "" : string.Join("\n", reasons)) with { HasFailed = hasFailed };
    }
}

/// <summary>Members of <c>system:masters</c> may do anything, even while roles cannot be read.</summary>
public sealed class MastersAuthorizer : IAuthorizer
{
    public ValueTask<AuthorizationDecision> AuthorizeAsync(AuthorizationAttributes attributes, CancellationToken cancellationToken) =>
        ValueTask.FromResult(attributes.User.InGroup(UserInfo.Masters) ? AuthorizationDecision.Allow() : AuthorizationDecision.NoOpinion());
}

/// <summary>Paths that everyone may read, so that probes need no role.</summary>
public sealed class OpenPathsAuthorizer(IReadOnlyList<string> paths) : IAuthorizer
{
    public ValueTask<AuthorizationDecision> AuthorizeAsync(AuthorizationAttributes attributes, CancellationToken cancellationToken)
    {
        var open = !attributes.IsResourceRequest && attributes.Verb is ("get" or "head") && IsOpen(attributes.Path);
        return ValueTask.FromResult(open ? AuthorizationDecision.Allow() : AuthorizationDecision.NoOpinion());
    }

    public bool IsOpen(string path) => paths.Any(p => Rbac.RuleMatching.Path(p, path));
}

/// <summary>The same decision for every request: the modes AlwaysAllow and AlwaysDeny.</summary>
public sealed class FixedAuthorizer(AuthorizationDecision decision) : IAuthorizer
{
    public ValueTask<AuthorizationDecision> AuthorizeAsync(AuthorizationAttributes attributes, CancellationToken cancellationToken) =>
        ValueTask.FromResult(decision);
}
