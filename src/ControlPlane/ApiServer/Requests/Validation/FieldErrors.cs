using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ApiServer.Requests.Validation;

/// <summary>Collects the validation errors of an object, in order.</summary>
/// <param name="request">Needed if a rule depends on the flags of the server.</param>
public sealed class FieldErrors(RequestContext? request = null) : List<FieldError>
{
    public const string Immutable = "field is immutable";
    public const string NotAnAddress = "must be a DNS name, not an IP address";

    /// <summary>The value of <c>--allow-privileged</c>, for the rules of pod specs.</summary>
    public bool AllowPrivileged =>
        request?.Services.GetService(typeof(IValidationOptions)) is not IValidationOptions { AllowPrivileged: false };

    public FeatureSet Gates => request?.Gates ?? FeatureSet.Default;

    /// <summary>Whether the object is refused whatever is stored. Only then may later checks be skipped.</summary>
    public bool IsRefused => Exists(e => !e.OnlyIfNew);

    /// <summary>See <see cref="RequestContext.IsStrict"/>.</summary>
    public bool IsStrict => request?.IsStrict ?? true;

    /// <summary>Adds an error if a count exceeds one of <see cref="OwnLimits"/>.</summary>
    /// <param name="each">How much of the limit each item takes.</param>
    /// <returns>Whether it does.</returns>
    public bool TooMany(FieldPath path, int? count, Limit limit, int each = 1) =>
        IsStrict && count > limit.Max / each && Exceeded(FieldError.TooMany(path, count.Value, (int)limit.Max / each), limit);

    /// <summary>As above, for a count that is not the length of a list.</summary>
    /// <param name="detail">The text before and after the number of the limit.</param>
    public bool TooMany(FieldPath path, int? count, Limit limit, (string Before, string After) detail) =>
        IsStrict && count > limit.Max && Exceeded(FieldError.Forbidden(path, $"{detail.Before} {limit.Max} {detail.After}"), limit);

    private bool Exceeded(FieldError error, Limit limit)
    {
        Add(error with { Detail = limit.Refuse(error.Detail) });
        return true;
    }

    public void Required(FieldPath path, string detail = "") => Add(FieldError.Required(path, detail));

    public void Invalid(FieldPath path, object? value, string detail) => Add(FieldError.Invalid(path, value, detail));

    /// <summary>For a value that a stored object may keep.</summary>
    public void InvalidIfNew(FieldPath path, object? value, string detail) =>
        Add(FieldError.Invalid(path, value, detail) with { OnlyIfNew = true });

    public void Forbidden(FieldPath path, string detail) => Add(FieldError.Forbidden(path, detail));

    public void Duplicate(FieldPath path, object? value) => Add(FieldError.Duplicate(path, value));

    public void NotSupported(FieldPath path, object? value, params IEnumerable<string> supported) =>
        Add(FieldError.NotSupported(path, value, supported));

    public void NotFound(FieldPath path, object? value) => Add(FieldError.NotFound(path, value));

    /// <summary>Adds an error for each message that a rule returned.</summary>
    public void Rule(FieldPath path, object? value, string? complaint)
    {
        if (complaint is not null)
            AddRange(FieldError.OfRule(path, value, complaint));
    }

    /// <summary>Validates a new value. An update may keep an invalid value that is already stored.</summary>
    public void RuleIfNew(FieldPath path, string value, Func<string, string?> rule)
    {
        if (rule(value) is { } complaint)
            InvalidIfNew(path, value, complaint);
    }

    public void RequireText(FieldPath path, string? value, string detail = "")
    {
        if (string.IsNullOrEmpty(value))
            Required(path, detail);
    }

    /// <summary>A text that must be there. An empty one also breaks the rule.</summary>
    public void Require(FieldPath path, string text, Func<string, string?> rule, string detail = "")
    {
        RequireText(path, text, detail);
        Rule(path, text, rule(text));
    }

    /// <summary>Reports an empty value as required, and otherwise applies the rule.</summary>
    public void RequireValid(FieldPath path, string? text, Func<string, string?> rule)
    {
        RequireText(path, text);
        IfSet(path, text, rule);
    }

    public void NonNegative(FieldPath path, long? value)
    {
        if (value < 0)
            Invalid(path, value, "must be greater than or equal to 0");
    }

    public void Range(FieldPath path, long value, long low, long high)
    {
        if (value < low || value > high)
            Invalid(path, value, $"must be between {low} and {high}, inclusive");
    }

    /// <summary>The optional host name of a load balancer.</summary>
    public void HostName(FieldPath path, string? name)
    {
        IfSet(path, name, NameRules.Dns1123Subdomain);
        IfSet(path, name, text => NameRules.IpAddress(text) is null ? NotAnAddress : null);
    }

    public void Port(FieldPath path, long value) => Range(path, value, 1, 65535);

    /// <summary>Checks each item, unless there are more than <paramref name="most"/>.</summary>
    /// <param name="key">What no two items may have in common.</param>
    public void Each<T>(FieldPath path, IReadOnlyList<T>? items, int most, Action<FieldPath, T> check, Func<T, string>? key = null)
    {
        if (items?.Count > most)
        {
            Add(FieldError.TooMany(path, items.Count, most));
            return;
        }
        HashSet<string>? keys = key is null ? null : new(StringComparer.Ordinal);
        for (int i = 0; i < (items?.Count ?? 0); i++)
        {
            check(path.Index(i), items![i]);
            if (keys?.Add(key!(items[i])) == false)
                Duplicate(path.Index(i), key(items[i]));
        }
    }

    public void Each<T>(FieldPath path, IReadOnlyList<T>? items, Action<FieldPath, T> check) => Each(path, items, int.MaxValue, check);

    /// <summary>Applies the rule to a text unless it is absent or empty.</summary>
    public void IfSet(FieldPath path, string? value, Func<string, string?> rule)
    {
        if (!string.IsNullOrEmpty(value))
            Rule(path, value, rule(value));
    }

    /// <summary>Applies the rule to a text unless it is absent, for members where an empty text is a value.</summary>
    public void IfPresent(FieldPath path, string? value, Func<string, string?> rule)
    {
        if (value is not null)
            Rule(path, value, rule(value));
    }

    /// <summary>Adds an error if the JSON values differ.</summary>
    public void SameJson<T>(FieldPath path, T now, T before)
        where T : class?
    {
        if (!JsonEquality.Same(now, before))
            Invalid(path, InternalValue.Of(now), Immutable);
    }

    /// <summary>As <see cref="SameJson"/>, for the fields whose error in Kubernetes does not show the value.</summary>
    public void Unchanged<T>(FieldPath path, T now, T before)
        where T : class?
    {
        if (!JsonEquality.Same(now, before))
            Invalid(path, null, Immutable);
    }

    public void Same(FieldPath path, string? now, string? before)
    {
        if (!string.Equals(now ?? "", before ?? "", StringComparison.Ordinal))
            Invalid(path, now ?? "", Immutable);
    }
}
