using MiniKube.ControlPlane.ApiServer.Identity;

namespace MiniKube.ControlPlane.ApiServer.Authorization;

/// <summary>
/// Decides whether a user may do something. The first authorizer of a chain with an opinion decides; without any opinion the request is
/// refused.
/// </summary>
public interface IAuthorizer
{
    ValueTask<AuthorizationDecision> AuthorizeAsync(AuthorizationAttributes attributes, CancellationToken cancellationToken);

    /// <summary>Whether it depends on rules that the server cannot list.</summary>
    bool IsExternal => false;
}

/// <summary>The request to authorize. It is for a resource or for a path.</summary>
public sealed record AuthorizationAttributes
{
    public required UserInfo User { get; init; }

    /// <summary>A resource verb, or the lower-case HTTP method for a path.</summary>
    public required string Verb { get; init; }

    public bool IsResourceRequest { get; init; }

    public string Group { get; init; } = "";

    public string Version { get; init; } = "";

    public string Resource { get; init; } = "";

    public string Subresource { get; init; } = "";

    public string Namespace { get; init; } = "";

    public string Name { get; init; } = "";

    public string Path { get; init; } = "";

    /// <summary>The raw selectors of a list, watch or deletecollection; null if absent.</summary>
    public string? FieldSelector { get; init; }

    public string? LabelSelector { get; init; }
}

public enum AuthorizationVerdict
{
    NoOpinion,
    Allow,
    Deny,
}

/// <summary>The decision. The reason is appended to the error message that the user sees.</summary>
public readonly record struct AuthorizationDecision(AuthorizationVerdict Verdict, string Reason)
{
    /// <summary>Whether an authorizer could not decide. The reason says which.</summary>
    public bool HasFailed { get; init; }

    public bool IsAllowed => Verdict == AuthorizationVerdict.Allow;

    public static AuthorizationDecision NoOpinion(string reason = "") => new(AuthorizationVerdict.NoOpinion, reason);

    public static AuthorizationDecision Allow(string reason = "") => new(AuthorizationVerdict.Allow, reason);

    public static AuthorizationDecision Deny(string reason) => new(AuthorizationVerdict.Deny, reason);
}
