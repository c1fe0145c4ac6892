using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.ControlPlane.ApiServer.Resources.Workloads;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Batch;

/// <summary>Validation of job specs, in jobs and in cron jobs.</summary>
internal static class JobRules
{
    private const int MaxIndexedParallelism = 100_000;

    /// <summary>With more completions, the lists of indexes in the status are kept short by further limits.</summary>
    private const int HighCompletions = 100_000;
    private const int MostWithHighCompletions = 10_000;

    public static void Check(JobSpec spec, FieldPath path, FieldErrors errors)
    {
        errors.NonNegative(path.Child("parallelism"), spec.Parallelism);
        errors.NonNegative(path.Child("completions"), spec.Completions);
        errors.NonNegative(path.Child("activeDeadlineSeconds"), spec.ActiveDeadlineSeconds);
        errors.NonNegative(path.Child("backoffLimit"), spec.BackoffLimit);
        errors.NonNegative(path.Child("ttlSecondsAfterFinished"), spec.TtlSecondsAfterFinished);
        errors.NonNegative(path.Child("backoffLimitPerIndex"), spec.BackoffLimitPerIndex);
        errors.NonNegative(path.Child("maxFailedIndexes"), spec.MaxFailedIndexes);
        errors.IfPresent(path.Child("managedBy"), spec.ManagedBy, NameRules.DomainPrefixedPath);
        Indexed(spec, path, errors);
        Template(spec, path.Child("template"), errors);
        JobPolicyRules.Check(spec, path, errors);
    }

    public static void CheckSelector(Job job, FieldPath path, FieldErrors errors)
    {
        JobSpec spec = job.Spec!;
        if (spec.Selector is null)
            errors.Required(path.Child("selector"));
        else
            SelectorRules.Check(spec.Selector, path.Child("selector"), errors);
        if (spec.Selector is null || (!errors.IsRefused && !Selector.From(spec.Selector).Matches(spec.Template?.Metadata?.Labels)))
            WorkloadRules.Mismatch(spec.Template, errors);
    }

    /// <summary>The old template with the scheduling directives and the resources of the new one.</summary>
    public static PodTemplateSpec? WithMutableFields(PodTemplateSpec? old, PodTemplateSpec? now)
    {
        if (old?.Spec is null || now?.Spec is null)
            return old;
        return old with
        {
            Metadata = now.Metadata,
            Spec = old.Spec with
            {
                NodeSelector = now.Spec.NodeSelector,
                Tolerations = now.Spec.Tolerations,
                Affinity = PodUpdateRules.WithNodeAffinity(old.Spec.Affinity, now.Spec.Affinity),
                SchedulingGates = now.Spec.SchedulingGates,
                Containers = WithResources(old.Spec.Containers, now.Spec.Containers),
                InitContainers = old.Spec.InitContainers is { } init ? WithResources(init, now.Spec.InitContainers ?? []) : null,
            },
        };

        static Container[] WithResources(IReadOnlyList<Container> containers, IReadOnlyList<Container> from) =>
            [.. containers.Select((c, i) => c with { Resources = from.ElementAtOrDefault(i)?.Resources })];
    }

    private static void Indexed(JobSpec spec, FieldPath path, FieldErrors errors)
    {
        if (spec.CompletionMode == "Indexed")
        {
            if (spec.Completions is null)
                errors.Required(path.Child("completions"), "when completion mode is Indexed");
            if (spec.Parallelism > MaxIndexedParallelism)
                errors.Invalid(path.Child("parallelism"), spec.Parallelism,
                    $"must be less than or equal to {MaxIndexedParallelism} when completion mode is Indexed");
        }
        else if (spec.BackoffLimitPerIndex is not null)
            errors.Invalid(path.Child("backoffLimitPerIndex"), spec.BackoffLimitPerIndex, "requires indexed completion mode");
        if (spec.MaxFailedIndexes is not null && spec.CompletionMode != "Indexed")
            errors.Invalid(path.Child("maxFailedIndexes"), spec.MaxFailedIndexes, "requires indexed completion mode");
        else if (spec.MaxFailedIndexes > spec.Completions)
            errors.Invalid(path.Child("maxFailedIndexes"), spec.MaxFailedIndexes, "must be less than or equal to completions");
        if (spec.MaxFailedIndexes is not null && spec.BackoffLimitPerIndex is null)
            errors.Required(path.Child("backoffLimitPerIndex"), "when maxFailedIndexes is specified");
        if (spec is { CompletionMode: "Indexed", Completions: > HighCompletions, BackoffLimitPerIndex: not null })
            ManyIndexes(spec, path, errors);
    }

    private static void ManyIndexes(JobSpec spec, FieldPath path, FieldErrors errors)
    {
        string when = $"when completions are above {HighCompletions} and used with backoff limit per index";
        if (spec.MaxFailedIndexes is null)
            errors.Required(path.Child("maxFailedIndexes"), $"must be specified when completions is above {HighCompletions}");
        foreach ((string name, int? value) in new[] { ("parallelism", spec.Parallelism), ("maxFailedIndexes", spec.MaxFailedIndexes) })
            if (value > MostWithHighCompletions)
                errors.Invalid(path.Child(name), value, $"must be less than or equal to {MostWithHighCompletions} {when}");
    }

    private static void Template(JobSpec spec, FieldPath path, FieldErrors errors)
    {
        PodSpecRules.Template(spec.Template, path, errors);
        if (spec.Template?.Spec?.RestartPolicy == "Always")
            errors.Required(path.Child("spec").Child("restartPolicy"), "valid values: \"OnFailure\", \"Never\"");
        else if (spec.Template?.Spec?.RestartPolicy is not (null or "OnFailure" or "Never") and var other)
            errors.NotSupported(path.Child("spec").Child("restartPolicy"), other, "OnFailure", "Never");
        if (spec.PodFailurePolicy is not null && spec.Template?.Spec?.RestartPolicy is "OnFailure" and var policy)
            errors.Invalid(path.Child("spec").Child("restartPolicy"), policy,
                "only \"Never\" is supported when podFailurePolicy is specified");
    }
}
