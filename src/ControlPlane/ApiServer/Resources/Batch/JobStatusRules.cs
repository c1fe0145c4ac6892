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
        if (now.CompletionTime is null && Has(now, "Complete"))
            errors.Required(Status.Child("completionTime"), "completionTime is required for Complete jobs");
        if (Has(now, "Complete") && !Has(now, "SuccessCriteriaMet"))
            errors.Invalid(Status.Child("conditions"), FieldError.NoValue,
                "cannot set Complete=True condition without the SuccessCriteriaMet=true condition");
        Indexes("completedIndexes", now.CompletedIndexes, job.Spec?.Completions, errors);
        if (now.FailedIndexes is not null && job.Spec?.BackoffLimitPerIndex is null)
            errors.Invalid(Status.Child("failedIndexes"), now.FailedIndexes,
                "cannot set non-null failedIndexes when backoffLimitPerIndex is null");
        else
            Indexes("failedIndexes", now.FailedIndexes, null, errors); // after scaling down, the controller may report a higher index
        if (now.Ready > (now.Active ?? 0))
            errors.Invalid(Status.Child("ready"), now.Ready, "cannot set more ready pods than active");
        foreach (string type in ((string[])["Failed", "Complete", "FailureTarget"]).Where(type => Has(was, type) && !Has(now, type)))
            errors.Invalid(Status.Child("conditions"), FieldError.NoValue, $"cannot disable the terminal {type}=True condition");
        if ((now.Failed ?? 0) < (was.Failed ?? 0))
            errors.Invalid(Status.Child("failed"), now.Failed ?? 0, "cannot decrease the failed counter");
        bool isResumed = Has(was, "Suspended") && now.StartTime is not null;
        if (was.StartTime is { } start && now.StartTime?.Value.ToUnixTimeSeconds() != start.Value.ToUnixTimeSeconds()
            && job.Spec?.Suspend != true && !isResumed)
            errors.Required(Status.Child("startTime"), "startTime cannot be removed for unsuspended job");
        return errors;
    }

    private static bool Has(JobStatus status, string type) => status.Conditions?.Any(c => c.Type == type && c.Status == "True") == true;

    /// <param name="completions">All indexes must be lower, unless it is null.</param>
    private static void Indexes(string member, string? text, int? completions, FieldErrors errors)
    {
        foreach (string index in text is { Length: > 0 } ? text.Split(',', '-') : [])
        {
            bool isNumber = int.TryParse(index, NumberStyles.None, CultureInfo.InvariantCulture, out int number);
            if (isNumber && (completions is null || number < completions))
                continue;
            string problem = isNumber ? "too large index" : "cannot convert string to integer for index";
            errors.Invalid(Status.Child(member), text, $"error parsing {member}: {problem}: \"{index}\"");
            return;
        }
    }
}
