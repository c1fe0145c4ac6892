using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Admission.Policies;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Resources.AdmissionRegistration;

public static class ValidatingAdmissionPolicyResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<ValidatingAdmissionPolicy>(),
        Strategy = new ValidatingAdmissionPolicyStrategy(),
        Printer = new ValidatingAdmissionPolicyTable(),
    };
}

/// <summary>Expressions have to compile. Whether they fit the objects that the policy matches is noted in the status.</summary>
public sealed class ValidatingAdmissionPolicyStrategy : TypedStrategy<ValidatingAdmissionPolicy>
{
    private const string Neither = "validations or auditAnnotations must contain at least one item";
    private const int MostAnnotations = 20;

    private static readonly string[] Reasons = ["Forbidden", "Invalid", "RequestEntityTooLarge"];

    public override bool TracksGeneration => true;

    public override bool AllowUnconditionalUpdate => false;

    public override void PrepareForUpdate(RequestContext c, ApiObject obj, ApiObject old)
    {
        base.PrepareForUpdate(c, obj, old);
        if (obj.Metadata.Generation != old.Metadata.Generation) obj.Set(WithTypeCheck(c, obj.As<ValidatingAdmissionPolicy>()));
    }

    public override IEnumerable<string> Warn(RequestContext c, ApiObject obj) =>
        c.Services.GetService<Auditor>() is null
        && obj.As<ValidatingAdmissionPolicy>().Spec?.AuditAnnotations is { Count: > 0 }
            ? ["spec.auditAnnotations: not published, since this server keeps no audit log"]
            : [];

    protected override ValidatingAdmissionPolicy PrepareForCreate(RequestContext c, ValidatingAdmissionPolicy obj) => WithTypeCheck(c, obj);

    protected override void Validate(RequestContext c, ValidatingAdmissionPolicy obj, FieldErrors errors)
    {
        StaticNames.Check(c, obj.Name, errors);
        var spec = obj.Spec ?? new ValidatingAdmissionPolicySpec();
        PolicyRules.Check(spec, errors);
        if (spec is { Validations: not { Count: > 0 }, AuditAnnotations: not { Count: > 0 } })
        {
            errors.Required(Spec.Child("validations"), Neither);
            errors.Required(Spec.Child("auditAnnotations"), Neither);
        }

        CheckKeys(obj.Name, spec.AuditAnnotations, errors);
        if (spec.AuditAnnotations?.Count > MostAnnotations)
            errors.Invalid(Spec.Child("auditAnnotations"), spec.AuditAnnotations.Count,
                $"must not have more than {MostAnnotations} auditAnnotations");
        for (var i = 0; i < spec.Validations?.Count; i++) Check(spec.Validations[i], Spec.Child("validations").Index(i), errors);
        PolicyRules.CheckExpressions(spec, errors);
    }

    /// <summary>The name of the policy is the prefix of its audit annotations.</summary>
    private static void CheckKeys(string policy, IReadOnlyList<AuditAnnotation>? annotations, FieldErrors errors)
    {
        var keys = new HashSet<string>(StringComparer.Ordinal);
        errors.Each(Spec.Child("auditAnnotations"), annotations, (at, annotation) =>
        {
            if (policy.Length == 0) errors.Invalid(at.Child("key"), annotation.Key, "requires metadata.name be non-empty");
            else errors.IfPresent(at.Child("key"), $"{policy}/{annotation.Key}", NameRules.QualifiedName);
            if (!keys.Add(annotation.Key)) errors.Duplicate(at.Child("key"), annotation.Key);
        });
    }

    private static void Check(Machinery.Api.Types.AdmissionRegistration.Validation validation, FieldPath at, FieldErrors errors)
    {
        if (validation.Message is { Length: > 0 } message)
        {
            if (string.IsNullOrWhiteSpace(message)) errors.Invalid(at.Child("message"), message, "message must be non-empty if specified");
            else if (message.Trim().AsSpan().ContainsAny('\n', '\r'))
                errors.Invalid(at.Child("message"), message, "message must not contain line breaks");
        }

        if (validation.MessageExpression is { Length: > 0 } expression && string.IsNullOrWhiteSpace(expression))
            errors.Invalid(at.Child("messageExpression"), expression, "must be non-empty if specified");
        if (validation.Reason is { } reason && !Reasons.Contains(reason))
            errors.Add(FieldError.NotSupported(at.Child("reason"), reason, Reasons) with { OnlyIfNew = true });
    }

    private static ValidatingAdmissionPolicy WithTypeCheck(RequestContext c, ValidatingAdmissionPolicy policy)
    {
        var served = (c.Services.GetService(typeof(ServedResources)) as ServedResources)?.Current.All ?? ResourceTable.All;
        var warnings = PolicyTypeCheck.Check(policy.Spec, served);
        return policy with
        {
            Status = (policy.Status ?? new ValidatingAdmissionPolicyStatus()) with
            {
                ObservedGeneration = policy.Metadata?.Generation ?? 1,
                TypeChecking = new TypeChecking { ExpressionWarnings = warnings.Count > 0 ? warnings : null },
            },
        };
    }
}
