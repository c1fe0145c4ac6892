using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Authorization;

namespace MiniKube.ControlPlane.ApiServer.Authorization;

/// <summary>Converts access reviews to requests of the authorizer, and its decisions to their status.</summary>
internal static class AccessReviews
{
    private static readonly FieldPath Spec = FieldPath.Of("spec");

    /// <param name="subject">Null if the review is about the caller.</param>
    /// <param name="ns">The namespace of a local review; empty for others.</param>
    /// <exception cref="StatusException">422.</exception>
    public static void Validate(ObjectMeta? metadata, ResourceAttributes? resource, NonResourceAttributes? path,
        SubjectAccessReviewSpec? subject = null, string ns = "")
    {
        var errors = new FieldErrors();
        FieldPath at = Spec.Child("resourceAttributes");
        if (resource is null == path is null)
            errors.Invalid(Spec, InternalValue.Of(path), "exactly one of nonResourceAttributes or resourceAttributes must be specified");
        if (subject is { User: null or "", Groups: null or [] })
            errors.Invalid(Spec.Child("user"), "", "at least one of user or group must be specified");
        if (resource?.FieldSelector is { } fields)
            CheckSelector(fields.RawSelector, fields.Requirements?.Count, at.Child("fieldSelector"), errors);
        if (resource?.LabelSelector is { } labels)
            CheckSelector(labels.RawSelector, labels.Requirements?.Count, at.Child("labelSelector"), errors);
        if (metadata is not null && !JsonEquality.Same(metadata with { Namespace = null, ManagedFields = null }, new ObjectMeta()))
            errors.Invalid(FieldPath.Of("metadata"), InternalValue.Of(metadata),
                ns.Length == 0 ? "must be empty" : "must be empty except for namespace");
        if (ns.Length > 0 && resource is not null && resource.Namespace != ns)
            errors.Invalid(at.Child("namespace"), resource.Namespace ?? "", "must match metadata.namespace");
        if (ns.Length > 0 && path is not null)
            errors.Invalid(Spec.Child("nonResourceAttributes"), InternalValue.Of(path), "disallowed on this kind of request");
        if (errors.Count > 0) throw ApiErrors.Invalid(new GroupKind("authorization.k8s.io", ""), "", errors);
    }

    /// <summary>For a valid review.</summary>
    public static AuthorizationAttributes Question(UserInfo user, ResourceAttributes? resource, NonResourceAttributes? path)
    {
        if (path is not null) return new AuthorizationAttributes { User = user, Verb = path.Verb ?? "", Path = path.Path ?? "" };
        return new AuthorizationAttributes
        {
            User = user,
            Verb = resource!.Verb ?? "",
            IsResourceRequest = true,
            Group = resource.Group ?? "",
            Version = resource.Version ?? "",
            Resource = resource.Resource ?? "",
            Subresource = resource.Subresource ?? "",
            Namespace = resource.Namespace ?? "",
            Name = resource.Name ?? "",
            FieldSelector = resource.FieldSelector is { Requirements: [_, ..] terms } ? Text(terms) : resource.FieldSelector?.RawSelector,
            LabelSelector = resource.LabelSelector?.RawSelector,
        };
    }

    public static UserInfo Subject(SubjectAccessReviewSpec? spec) => new()
    {
        Name = spec?.User ?? "",
        Uid = spec?.Uid ?? "",
        Groups = spec?.Groups ?? [],
        Extra = spec?.Extra ?? new Dictionary<string, IReadOnlyList<string>>(),
    };

    public static SubjectAccessReviewStatus Answer(AuthorizationDecision decision) => new()
    {
        Allowed = decision.IsAllowed,
        Denied = decision.Verdict == AuthorizationVerdict.Deny ? true : null,
        Reason = string.IsNullOrEmpty(decision.Reason) ? null : decision.Reason,
    };

    /// <summary>Terms that a request could not have are left out. That can only make the check stricter.</summary>
    private static string Text(IEnumerable<FieldSelectorRequirement> terms) => string.Join(',', terms
        .Where(t => t is { Operator: "In" or "NotIn", Values: [_] } && t.Key.AsSpan().IndexOfAny(",=!\\") < 0)
        .Select(t => new FieldRequirement(t.Key, t.Values![0], Negated: t.Operator == "NotIn")));

    private static void CheckSelector(string? raw, int? requirements, FieldPath path, FieldErrors errors)
    {
        if (!string.IsNullOrEmpty(raw) && requirements > 0)
            errors.Invalid(path.Child("rawSelector"), raw, "may not specified at the same time as requirements");
        if (string.IsNullOrEmpty(raw) && requirements is null or 0)
            errors.Required(path.Child("requirements"), $"when {path} is specified, requirements or rawSelector is required");
    }
}
