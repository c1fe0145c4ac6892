using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Batch;

namespace MiniKube.ControlPlane.ApiServer.Resources.Batch;

/// <summary>Validation of the status of a job. Others rely on it: a job that has finished stays finished. As for all kinds, an error that
/// the stored status has too does not prevent an update.</summary>
internal sealed class JobStatusRules(JobSpec spec, JobStatus now, JobStatus was)
{
    private const string Complete = "Complete";
    private const string Failed = "Failed";
    private const string FailureTarget = "FailureTarget";
    private const string CriteriaMet = "SuccessCriteriaMet";

    private static readonly FieldPath Status = FieldPath.Of("status");

    private readonly FieldErrors _errors = [];

    public static FieldErrors Check(Job job, Job old) =>
        new JobStatusRules(job.Spec ?? new(), job.Status ?? new(), old.Status ?? new()).Check();

    private static bool Has(JobStatus status, string type) => status.Conditions?.Any(c => c.Type == type && c.Status == "True") == true;

    private static long? Seconds(Time? time) => time?.Value.ToUnixTimeSeconds();

    /// <summary>The rules are in the order of Kubernetes' errors.</summary>
    private FieldErrors Check()
    {
        var (complete, failed, failing, met) = (Has(now, Complete), Has(now, Failed), Has(now, FailureTarget), Has(now, CriteriaMet));
        UncountedPods();
        Conditions(complete && failed, "cannot set Complete=True and Failed=true conditions");
        Conditions(complete && failing, "cannot set Complete=True and FailureTarget=true conditions");
        Invalid(now.CompletionTime is not null && !complete, "completionTime", now.CompletionTime,
            "cannot set completionTime when there is no Complete=True condition");
        Required(now.CompletionTime is null && complete, "completionTime", "completionTime is required for Complete jobs");
        Invalid(Seconds(now.CompletionTime) < Seconds(now.StartTime), "completionTime", now.CompletionTime,
            "must be equal to or after `startTime`");
        Conditions(failed && !failing, "cannot set Failed=True condition without the FailureTarget=true condition");
        Conditions(complete && !met, "cannot set Complete=True condition without the SuccessCriteriaMet=true condition");
        if (complete || failed)
            Finished();
        Indexes();
        Invalid((complete || failed) && now.Terminating > 0, "terminating", now.Terminating, "terminating>0 is invalid for finished job");
        Invalid(now.Ready > (now.Active ?? 0), "ready", now.Ready, "cannot set more ready pods than active");
        Conditions(met && failed, "cannot set SuccessCriteriaMet=True and Failed=true conditions");
        Conditions(met && failing, "cannot set SuccessCriteriaMet=True and FailureTarget=true conditions");
        Conditions(spec.SuccessPolicy is not null && complete && !met,
            "cannot set Complete=True for Job with SuccessPolicy unless SuccessCriteriaMet=True");
        Transitions();
        return _errors;
    }

    private void UncountedPods()
    {
        HashSet<string> seen = [];
        _errors.Each(Status.Child("uncountedTerminatedPods").Child("succeeded"), now.UncountedTerminatedPods?.Succeeded, Uid);
        _errors.Each(Status.Child("uncountedTerminatedPods").Child("failed"), now.UncountedTerminatedPods?.Failed, Uid);

        void Uid(FieldPath path, string uid)
        {
            if (string.IsNullOrEmpty(uid))
                _errors.Invalid(path, "", "must not be empty");
            else if (!seen.Add(uid))
                _errors.Duplicate(path, uid);
        }
    }

    private void Finished()
    {
        Invalid(now.Active > 0, "active", now.Active, "active>0 is invalid for finished job");
        Required(now.StartTime is null && spec is not { Suspend: true, Completions: 0 }, "startTime",
            "startTime is required for finished job");
        if (now.UncountedTerminatedPods is { Succeeded.Count: > 0 } or { Failed.Count: > 0 })
            _errors.Invalid(Status.Child("uncountedTerminatedPods"), InternalValue.Of(now.UncountedTerminatedPods),
                "must be empty for finished job");
    }

    private void Indexes()
    {
        var completed = IndexList.Parse(spec.Completions is null ? null : now.CompletedIndexes, spec.Completions ?? 0);
        var failed = IndexList.Parse(spec.Completions is null ? null : now.FailedIndexes, spec.Completions ?? 0);
        completed.Report(Status, "completedIndexes", _errors);
        if (spec.BackoffLimitPerIndex is not null)
            failed.Report(Status, "failedIndexes", _errors);
        Invalid(now.CompletedIndexes is { Length: > 0 } && spec.CompletionMode != "Indexed", "completedIndexes", now.CompletedIndexes,
            "cannot set non-empty completedIndexes when non-indexed completion mode");
        Invalid(now.FailedIndexes is not null && spec.BackoffLimitPerIndex is null, "failedIndexes", now.FailedIndexes,
            "cannot set non-null failedIndexes when backoffLimitPerIndex is null");
        if (failed.FirstIn(completed) is { } index)
            _errors.Invalid(Status.Child("failedIndexes"), failed.Text, $"failedIndexes and completedIndexes overlap at index: {index}");
    }

    private void Transitions()
    {
        foreach (string type in (string[])[Failed, Complete, FailureTarget])
            Conditions(Has(was, type) && !Has(now, type), $"cannot disable the terminal {type}=True condition");
        Invalid((now.Failed ?? 0) < (was.Failed ?? 0), "failed", now.Failed ?? 0, "cannot decrease the failed counter");
        Invalid((now.Succeeded ?? 0) < (was.Succeeded ?? 0) && !MayHaveShrunk(), "succeeded", now.Succeeded ?? 0,
            "cannot decrease the succeeded counter");
        Invalid(Seconds(now.CompletionTime) - Seconds(was.CompletionTime) is not (null or 0), "completionTime", now.CompletionTime,
            FieldErrors.Immutable);
        bool isResumed = Has(was, "Suspended") && now.StartTime is not null;
        Invalid(was.StartTime is not null && Seconds(now.StartTime) != Seconds(was.StartTime) && spec.Suspend != true && !isResumed,
            "startTime", now.StartTime, "field is immutable for unsuspended job once set");
        Conditions(Has(was, CriteriaMet) && !Has(now, CriteriaMet), "cannot disable the SuccessCriteriaMet=True condition");
        Conditions(Has(was, Complete) && !Has(was, CriteriaMet) && Has(now, CriteriaMet),
            "cannot set SuccessCriteriaMet=True for Job already has Complete=true conditions");
    }

    /// <summary>An indexed job loses completed indexes when it is scaled down. Its parallelism can change again before that is reported.
    /// </summary>
    private bool MayHaveShrunk() => spec.CompletionMode == "Indexed"
        && (spec.Completions == spec.Parallelism || IndexList.Parse(was.CompletedIndexes, spec.Completions ?? 0).Problem is not null);

    private void Conditions(bool isBroken, string detail) => Invalid(isBroken, "conditions", FieldError.NoValue, detail);

    private void Invalid(bool isBroken, string member, object? value, string detail)
    {
        if (isBroken)
            _errors.Invalid(Status.Child(member), value, detail);
    }

    private void Required(bool isMissing, string member, string detail)
    {
        if (isMissing)
            _errors.Required(Status.Child(member), detail);
    }
}
