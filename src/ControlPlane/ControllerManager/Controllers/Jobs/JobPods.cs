using System.Globalization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Ownership;
using MiniKube.Machinery.Controllers.Pods;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;

/// <summary>Creates the pods of Jobs and reads their indexes.</summary>
public static class JobPods
{
    /// <summary>Keeps a terminal pod until the status of its Job includes it.</summary>
    public const string TrackingFinalizer = "batch.kubernetes.io/job-tracking";
    public const string IndexKey = "batch.kubernetes.io/job-completion-index";

    /// <summary>The API server would cut a longer prefix, and with it the index.</summary>
    private const int MaxGenerateName = 58;

    public static bool IsIndexed(Job job) => job.Spec?.CompletionMode == "Indexed";

    /// <summary>The completion index of a pod, or null if it has none.</summary>
    public static int? IndexOf(Pod pod) => NumberIn(pod.Annotations, IndexKey);

    /// <summary>An indexed Job ignores the pods whose index is missing or out of range.</summary>
    public static bool IsValid(Job job, Pod pod) => !IsIndexed(job) || IndexOf(pod) < job.Spec?.Completions;

    /// <summary>The value of an annotation, or null if it is missing, negative or not a number.</summary>
    public static int? NumberIn(IReadOnlyDictionary<string, string> annotations, string key) =>
        int.TryParse(annotations.GetValueOrDefault(key), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
        && number >= 0 ? number : null;

    public static IEnumerable<ContainerStatus> SidecarStatuses(Pod pod) => (pod.Status?.InitContainerStatuses ?? [])
        .Where(status => pod.Spec?.InitContainers?.Any(c => c.Name == status.Name && c.IsSidecar()) == true);

    /// <summary>The labels with the Job's name and uid come from its template, where the API server adds them.</summary>
    public static Pod Create(Job job, int? index)
    {
        var pod = PodFromTemplate.Create(job.Spec?.Template, job);
        var metadata = pod.Metadata! with { Finalizers = [.. (pod.Metadata.Finalizers ?? []).Union([TrackingFinalizer])] };
        if (index is not { } number) return pod with { Metadata = metadata };

        var text = number.ToString(CultureInfo.InvariantCulture);
        var suffix = $"-{text}-";
        metadata = metadata with
        {
            GenerateName = job.Name[..Math.Min(job.Name.Length, MaxGenerateName - suffix.Length)] + suffix,
            Labels = new Dictionary<string, string>(pod.Labels, StringComparer.Ordinal) { [IndexKey] = text },
            Annotations = new Dictionary<string, string>(pod.Annotations, StringComparer.Ordinal) { [IndexKey] = text },
        };
        return pod with { Metadata = metadata, Spec = WithIndex(pod.Spec!, job, number) };
    }

    /// <summary>
    /// Whether the pod has the tracking finalizer. Pods of other controllers are excluded, because these may use it, too.
    /// </summary>
    public static bool HasTrackingFinalizer(Pod pod) =>
        pod.HasFinalizer(TrackingFinalizer) && pod.ControllerRef is null or { ApiVersion: "batch/v1", Kind: "Job" };

    private static PodSpec WithIndex(PodSpec spec, Job job, int index)
    {
        var variable = new EnvVar
        {
            Name = "JOB_COMPLETION_INDEX",
            ValueFrom = new EnvVarSource { FieldRef = new ObjectFieldSelector { FieldPath = $"metadata.labels['{IndexKey}']" } },
        };
        return spec with
        {
            Hostname = $"{job.Name}-{index}",
            Containers = [.. spec.Containers.Select(With)],
            InitContainers = spec.InitContainers is null ? null : [.. spec.InitContainers.Select(With)],
        };

        Container With(Container c) => (c.Env ?? []).Any(e => e.Name == variable.Name) ? c : c with { Env = [.. c.Env ?? [], variable] };
    }
}
