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

    public static bool IsIndexed(Job job) => job.Spec?.CompletionMode == "Indexed";

    /// <summary>The completion index of a pod, or null if it has none. A node can change the annotation, but not the label.</summary>
    public static int? IndexOf(Pod pod) =>
        (pod.Labels.TryGetValue(IndexKey, out var text) || pod.Annotations.TryGetValue(IndexKey, out text))
            && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var index) ? index : null;

    public static bool IsInRange(Job job, int? index) => index < job.Spec?.Completions;

    public static Pod Create(Job job, int? index)
    {
        var pod = PodFromTemplate.Create(job.Spec?.Template, job);
        var labels = new Dictionary<string, string>(pod.Labels, StringComparer.Ordinal);
        foreach (var (key, value) in (ReadOnlySpan<(string, string)>)
            [("batch.kubernetes.io/controller-uid", job.Uid), ("batch.kubernetes.io/job-name", job.Name), ("controller-uid", job.Uid),
                ("job-name", job.Name)])
            labels.TryAdd(key, value);
        var annotations = new Dictionary<string, string>(pod.Annotations, StringComparer.Ordinal);
        var metadata = pod.Metadata! with { Finalizers = [.. pod.Metadata.Finalizers ?? [], TrackingFinalizer] };
        if (index is { } number)
        {
            labels[IndexKey] = annotations[IndexKey] = number.ToString(CultureInfo.InvariantCulture);
            metadata = metadata with { GenerateName = $"{(job.Name.Length > 50 ? job.Name[..50] : job.Name)}-{number}-" };
            pod = pod with { Spec = WithIndex(pod.Spec!, job, number) };
        }
        return pod with { Metadata = metadata with { Labels = labels, Annotations = annotations.Count == 0 ? null : annotations } };
    }

    /// <summary>
    /// Whether the pod has the tracking finalizer. Pods of controllers in other API groups are excluded, because these may use it, too.
    /// </summary>
    public static bool HasTrackingFinalizer(Pod pod) =>
        pod.HasFinalizer(TrackingFinalizer) && pod.ControllerRef is not { ApiVersion: not ("v1" or "apps/v1" or "batch/v1") };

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
