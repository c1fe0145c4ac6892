using System.Text.Json;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.ControlPlane.ApiServer.Resources.Workloads;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Batch;

namespace MiniKube.ControlPlane.ApiServer.Resources.Batch;

public static class JobResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<Job>(),
        Strategy = new JobStrategy(),
        Printer = new JobTable(),
    };
}

/// <summary>The server generates the selector of a job. The number of completions is immutable unless it is indexed.</summary>
public sealed class JobStrategy : DefaultingStrategy<Job>
{
    public override bool TracksGeneration => true;

    public override bool OrphansByDefault => true;

    public override IReadOnlyDictionary<string, Func<JsonElement, string>> SelectableFields { get; } =
        new Dictionary<string, Func<JsonElement, string>>(
            StringComparer.Ordinal)
        { ["status.successful"] = Selectable.Of("status.succeeded=0")["status.succeeded"] };

    public override IReadOnlyList<GatedField> GatedFields => GatedPodFields.OfJob;

    public override IEnumerable<string> WarnOfAdditions(ApiObject obj, ApiObject? old) => PodWarnings.OfName(obj, old);

    public override IEnumerable<string> Warn(RequestContext c, ApiObject obj)
    {
        JobSpec? spec = obj.As<Job>().Spec;
        IEnumerable<string> ofPods = PodWarnings.Of(spec?.Template, Spec);
        return spec is { CompletionMode: "Indexed", Completions: > 100_000, Parallelism: > 10_000 }
            ? ofPods.Prepend("spec: In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher than 10^4, "
                + "Kubernetes might not be able to track completedIndexes when a big number of indexes fail")
            : ofPods;
    }

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old) =>
        [.. WorkloadRules.StatusCounts(obj), .. JobStatusRules.Check(obj.As<Job>(), old.As<Job>())];

    public override string? WarnOnDelete(DeleteOptions options) => options is { PropagationPolicy: null, OrphanDependents: null }
        ? "child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set "
            + "propagationPolicy=Orphan to suppress this warning"
        : null;

    protected override Job PrepareForCreate(RequestContext c, Job obj) =>
        obj.Spec is { ManualSelector: not true } ? Default(JobSelector.Generate(obj)) : obj;

    protected override Job Default(Job obj)
    {
        if (obj.Spec is not { } spec)
            return obj;
        JobSpec defaulted = JobDefaults.Of(spec);
        if (!ReferenceEquals(spec, defaulted))
            obj = obj with { Spec = defaulted };
        return obj.Labels.Count == 0 && defaulted.Template?.Metadata?.Labels is { Count: > 0 } labels
            ? obj with { Metadata = (obj.Metadata ?? new ObjectMeta()) with { Labels = labels } } : obj;
    }

    protected override void Validate(RequestContext c, Job obj, FieldErrors errors)
    {
        if (obj.Spec is not { } spec)
        {
            errors.Required(Spec.Child("template"));
            return;
        }
        JobRules.Check(spec, Spec, errors);
        JobRules.CheckSelector(obj, Spec, errors);
        if (spec is { CompletionMode: "Indexed", Completions: > 0 } && $"{obj.Name}-{spec.Completions - 1}" is var last
            && NameRules.Dns1123Label(last) is not null)
            errors.Invalid(FieldPath.Of("metadata", "name"), obj.Name, $"will not able to create pod with invalid DNS label: {last}");
    }

    protected override void ValidateUpdate(RequestContext c, Job obj, Job old, FieldErrors errors)
    {
        if (obj.Spec is not { } now || old.Spec is not { } was)
            return;
        JobRules.Check(now, Spec, errors);
        JobRules.CheckSelector(obj, Spec, errors);
        if (!(now.CompletionMode == "Indexed" && now.Completions == now.Parallelism) && now.Completions != was.Completions)
            errors.Invalid(Spec.Child("completions"), now.Completions,
                now.CompletionMode == "Indexed" ? "can only be modified in tandem with spec.parallelism" : FieldErrors.Immutable);
        errors.SameJson(Spec.Child("selector"), now.Selector, was.Selector);
        errors.Same(Spec.Child("completionMode"), now.CompletionMode, was.CompletionMode);
        errors.SameJson(Spec.Child("podFailurePolicy"), now.PodFailurePolicy, was.PodFailurePolicy);
        errors.SameJson(Spec.Child("successPolicy"), now.SuccessPolicy, was.SuccessPolicy);
        errors.Same(Spec.Child("managedBy"), now.ManagedBy, was.ManagedBy);
        if (now.BackoffLimitPerIndex != was.BackoffLimitPerIndex)
            errors.Invalid(Spec.Child("backoffLimitPerIndex"), now.BackoffLimitPerIndex, FieldErrors.Immutable);
        bool mayChange = was.Suspend == true && old.Status is null or { StartTime: null, Active: null or 0 };
        if (!JsonEquality.Same(now.Template, mayChange ? JobRules.WithMutableFields(was.Template, now.Template) : was.Template))
            errors.Invalid(Spec.Child("template"), InternalValue.Of(now.Template), FieldErrors.Immutable);
    }
}
