using System.Globalization;
using MiniKube.ControlPlane.ApiServer.Resources.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Batch;

namespace MiniKube.ControlPlane.ApiServer.Resources.Batch;

/// <summary>Validation of the status of a job. Others rely on it: a job that has finished stays finished.</summary>
internal static class JobStatusRules
{
    private static readonly FieldPath Status = FieldPath.Of("status");

    public static FieldErrors Check(Job job, Job old)
    {
        var errors = new FieldErrors();
        (JobStatus now, JobStatus was) = (job.Status ?? new JobStatus(), old.Status ?? new JobStatus());
        if (Has(now, "Complete") && Has(now, "Failed"))
            errors.Invalid(Status.Child("conditions"), FieldError.NoValue, "cannot set Complete=True and Failed=true conditions");
        if (now.CompletionTime is not null && !Has(now, "Complete"))
            errors.Invalid(Status.Child("completionTime"), now.CompletionTime,
                "cannot set completionTime when there is no Complete=True condition");
        Indexes("completedIndexes", now.CompletedIndexes, errors);
        if (now.FailedIndexes is not null && job.Spec?.BackoffLimitPerIndex is null)
            errors.Invalid(Status.Child("failedIndexes"), now.FailedIndexes,
                "cannot set non-null failedIndexes when backoffLimitPerIndex is null");
        else
            Indexes("failedIndexes", now.FailedIndexes, errors);
        foreach (string type in ((string[])["Failed", "Complete", "FailureTarget"]).Where(type => Has(was, type) && !Has(now, type)))
            errors.Invalid(Status.Child("conditions"), FieldError.NoValue, $"cannot disable the terminal {type}=True condition");
        if ((now.Failed ?? 0) < (was.Failed ?? 0))
            errors.Invalid(Status.Child("failed"), now.Failed ?? 0, "cannot decrease the failed counter");
        if (was.StartTime is not null && now.StartTime is null && job.Spec?.Suspend != true)
            errors.Required(Status.Child("startTime"), "startTime cannot be removed for unsuspended job");
        return errors;
    }

    private static bool Has(JobStatus status, string type) => status.Conditions?.Any(c => c.Type == type && c.Status == "True") == true;

    private static bool IsNumber(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out _);

    private static void Indexes(string member, string? text, FieldErrors errors)
    {
        if (text is { Length: > 0 } && text.Split(',', '-').FirstOrDefault(index => !IsNumber(index)) is { } bad)
            errors.Invalid(Status.Child(member), text, $"error parsing {member}: cannot convert string to integer for index: \"{bad}\"");
    }
}
