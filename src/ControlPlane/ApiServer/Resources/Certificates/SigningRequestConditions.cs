using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;
using static MiniKube.Machinery.Api.Rules.SigningRequestState;

namespace MiniKube.ControlPlane.ApiServer.Resources.Certificates;

/// <summary>The conditions of a certificate signing request. A decision is final, and only <c>approval</c> can add one.</summary>
internal static class SigningRequestConditions
{
    /// <summary>Fills in the times that the client has left out.</summary>
    public static CertificateSigningRequestStatus Date(CertificateSigningRequestStatus status, CertificateSigningRequestStatus before,
        DateTimeOffset now)
    {
        if (status.Conditions is not { } conditions || !conditions.Any(c => c.LastUpdateTime is null || c.LastTransitionTime is null))
            return status;
        return status with
        {
            Conditions = [.. conditions.Select(c => c with
            {
                LastUpdateTime = c.LastUpdateTime ?? new Time(now),
                LastTransitionTime = c.LastTransitionTime
                    ?? before.Conditions?.FirstOrDefault(b => b.Type == c.Type && b.Status == c.Status)?.LastTransitionTime
                    ?? new Time(now),
            })],
        };
    }

    public static void Validate(CertificateSigningRequest request, CertificateSigningRequest old, bool isApproval, FieldErrors errors)
    {
        var at = FieldPath.Of("status", "conditions");
        IReadOnlyList<CertificateSigningRequestCondition> conditions = request.Status?.Conditions ?? [];
        for (int i = 0; i < conditions.Count; i++)
            Check(conditions, i, at.Index(i), errors);
        if (request.Find(Approved) is not null && request.Find(Denied) is not null)
            errors.Invalid(at, Denied, "Approved and Denied conditions are mutually exclusive");
        foreach (string type in (ReadOnlySpan<string>)[Approved, Denied, Failed])
            if (request.Find(type) is null && old.Find(type) is not null)
                errors.Forbidden(at, $"updates may not remove a condition of type \"{type}\"");
        if (isApproval)
            return;
        foreach (string type in (ReadOnlySpan<string>)[Approved, Denied])
            if (request.Find(type) is { } now && !JsonEquality.Same(now, old.Find(type)))
                errors.Forbidden(at, $"updates may not {(old.Find(type) is null ? "add" : "modify")} a condition of type \"{type}\"");
    }

    private static void Check(IReadOnlyList<CertificateSigningRequestCondition> conditions, int i, FieldPath at, FieldErrors errors)
    {
        CertificateSigningRequestCondition condition = conditions[i];
        if (condition.Type.Length == 0)
            errors.Required(at.Child("type"));
        else if (conditions.Take(i).Any(c => c.Type == condition.Type))
            errors.Duplicate(at.Child("type"), condition.Type);
        string[] supported = condition.Type is Approved or Denied or Failed ? ["True"] : ["False", "True", "Unknown"];
        if (condition.Status.Length == 0)
            errors.Required(at.Child("status"));
        else if (!supported.Contains(condition.Status))
            errors.NotSupported(at.Child("status"), condition.Status, supported);
    }
}
