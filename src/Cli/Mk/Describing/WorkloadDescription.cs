using System.Globalization;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.Cli.Mk.Describing.Pieces;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>Deployments, ReplicaSets, ReplicationControllers, StatefulSets, DaemonSets, Jobs and CronJobs.</summary>
internal static class WorkloadDescription
{
    private const int MaxIndexesLength = 50;

    /// <param name="sets">The deployment's replica sets.</param>
    public static TabbedText Deployment(Deployment deployment, IReadOnlyList<ReplicaSet> sets)
    {
        var (spec, status) = (deployment.Spec, deployment.Status);
        var text = Head(deployment).Add(0, $"CreationTimestamp:\t{Pieces.Moment(deployment.Metadata?.CreationTimestamp)}");
        text.Labels(deployment.Labels).Annotations(deployment.Annotations).Add(0, $"Selector:\t{Selected(spec?.Selector)}");
        text.Add(0, $"Replicas:\t{spec?.Replicas ?? 0} desired | {status?.UpdatedReplicas ?? 0} updated | {status?.Replicas ?? 0} total"
            + $" | {status?.AvailableReplicas ?? 0} available | {status?.UnavailableReplicas ?? 0} unavailable");
        text.Add(0, $"StrategyType:\t{spec?.Strategy?.Type}").Add(0, $"MinReadySeconds:\t{spec?.MinReadySeconds ?? 0}");
        if (spec?.Strategy?.RollingUpdate is { } rolling)
            text.Add(0, $"RollingUpdateStrategy:\t{rolling.MaxUnavailable} max unavailable, {rolling.MaxSurge} max surge");
        text.Add(0, "Pod Template:").Template(spec?.Template);
        Conditions(text, status?.Conditions?.Select(c => (c.Type, c.Status, c.Reason)));
        if (sets.Count == 0) return text;
        sets = [.. sets.OrderBy(s => s.Metadata?.CreationTimestamp).ThenBy(s => s.Name, StringComparer.Ordinal)];
        var current = sets.FirstOrDefault(s => PodTemplates.AreSame(s.Spec?.Template, spec?.Template));
        return text.Add(0, $"OldReplicaSets:\t{Sets(sets.Where(s => !ReferenceEquals(s, current)))}").Add(0,
            $"NewReplicaSet:\t{Sets(current is null ? [] : [current])}");
    }

    /// <param name="pods">The pods that the set owns.</param>
    public static TabbedText ReplicaSet(ReplicaSet set, Fetched<IReadOnlyList<Pod>> pods)
    {
        var text = Head(set)
            .Add(0, $"Selector:\t{Selected(set.Spec?.Selector)}")
            .Labels(set.Labels)
            .Annotations(set.Annotations)
            .Controller(set);
        text.Add(0, $"Replicas:\t{set.Status?.Replicas ?? 0} current / {set.Spec?.Replicas ?? 0} desired");
        text.Fields(0, ("Pods Status", pods.Value is { } all ? Phases(all) : $"error in fetching pods: {pods.Error?.Message}"));
        text.Add(0, "Pod Template:").Template(set.Spec?.Template);
        Conditions(text, set.Status?.Conditions?.Select(c => (c.Type, c.Status, c.Reason)));
        return text;
    }

    /// <param name="pods">The pods that the controller owns.</param>
    public static TabbedText ReplicationController(ReplicationController controller, IReadOnlyList<Pod> pods)
    {
        var (spec, status) = (controller.Spec, controller.Status);
        var text = Head(controller).Fields(0, ("Selector", Pairs(spec?.Selector))).LabelsAndAnnotations(controller)
            .Fields(0, ("Replicas", $"{status?.Replicas ?? 0} current / {spec?.Replicas ?? 0} desired"), ("Pods Status", Phases(pods)));
        text.Add(0, "Pod Template:").Template(spec?.Template);
        Conditions(text, status?.Conditions?.Select(c => (c.Type, c.Status, c.Reason)));
        return text;
    }

    /// <param name="pods">The pods that the set owns.</param>
    public static TabbedText StatefulSet(StatefulSet set, IReadOnlyList<Pod> pods)
    {
        var spec = set.Spec ?? new();
        var rolling = spec.UpdateStrategy?.RollingUpdate;
        var kept = spec.PersistentVolumeClaimRetentionPolicy;
        var text = Head(set)
            .Fields(0, ("CreationTimestamp", Pieces.Moment(set.Metadata?.CreationTimestamp)), ("Selector", Selected(spec.Selector)))
            .Labels(set.Labels)
            .Annotations(set.Annotations)
            .Fields(0, ("Service Name", spec.ServiceName is "" ? null : spec.ServiceName))
            .Fields(0, ("Pod Management Policy", spec.PodManagementPolicy))
            .Fields(0, ("Replicas", $"{spec.Replicas} desired | {set.Status?.Replicas ?? 0} total"),
                ("Update Strategy", spec.UpdateStrategy?.Type))
            .Fields(1, ("Partition", rolling?.Partition), ("MaxUnavailable", rolling?.MaxUnavailable))
            .Section("Persistent Volume Claim Retention Policy", ("WhenDeleted", kept?.WhenDeleted), ("WhenScaled", kept?.WhenScaled))
            .Fields(0, ("Pods Status", Phases(pods)));
        text.Add(0, "Pod Template:").Template(spec.Template);
        return text.ClaimTemplates(spec.VolumeClaimTemplates ?? []);
    }

    /// <param name="pods">The pods that the set owns.</param>
    public static TabbedText DaemonSet(DaemonSet set, IReadOnlyList<Pod> pods)
    {
        var status = set.Status ?? new();
        var nodes = new LabelSelector { MatchLabels = set.Spec?.Template?.Spec?.NodeSelector };
        var text = Head(set)
            .Fields(0, ("Selector", Selected(set.Spec?.Selector)), ("Node-Selector", Selected(nodes)))
            .Labels(set.Labels)
            .Annotations(set.Annotations)
            .Add(0, $"Desired Number of Nodes Scheduled: {status.DesiredNumberScheduled}")
            .Add(0, $"Current Number of Nodes Scheduled: {status.CurrentNumberScheduled}")
            .Add(0, $"Number of Nodes Scheduled with Up-to-date Pods: {status.UpdatedNumberScheduled ?? 0}")
            .Add(0, $"Number of Nodes Scheduled with Available Pods: {status.NumberAvailable ?? 0}")
            .Add(0, $"Number of Nodes Misscheduled: {status.NumberMisscheduled}")
            .Fields(0, ("Pods Status", Phases(pods)));
        text.Add(0, "Pod Template:").Template(set.Spec?.Template);
        return text;
    }

    public static TabbedText CronJob(CronJob cron)
    {
        var (spec, job) = (cron.Spec ?? new(), cron.Spec?.JobTemplate?.Spec ?? new());
        var text = Head(cron).Labels(cron.Labels).Annotations(cron.Annotations).Fields(0,
            ("Schedule", spec.Schedule),
            ("Concurrency Policy", spec.ConcurrencyPolicy),
            ("Suspend", Pieces.OrUnset(spec.Suspend)),
            ("Time Zone", Pieces.OrUnset(spec.TimeZone)),
            ("Successful Job History Limit", Pieces.OrUnset(spec.SuccessfulJobsHistoryLimit)),
            ("Failed Job History Limit", Pieces.OrUnset(spec.FailedJobsHistoryLimit)),
            ("Starting Deadline Seconds", Pieces.OrUnset(Seconds(spec.StartingDeadlineSeconds))),
            ("Selector", job.Selector is null ? Pieces.Unset : Selected(job.Selector)),
            ("Parallelism", Pieces.OrUnset(job.Parallelism)),
            ("Completions", Pieces.OrUnset(job.Completions)),
            ("Active Deadline Seconds", Seconds(job.ActiveDeadlineSeconds)));
        text.Add(0, "Pod Template:").Template(job.Template);
        return text.Fields(0, ("Last Schedule Time", Pieces.MomentOrUnset(cron.Status?.LastScheduleTime)),
            ("Active Jobs", cron.Status?.Active is { Count: > 0 } active ? string.Join(", ", active.Select(j => j.Name)) : "<none>"));
    }

    public static TabbedText Job(Job job)
    {
        var (spec, status) = (job.Spec, job.Status);
        var text = Head(job)
            .Add(0, $"Selector:\t{Selected(spec?.Selector)}")
            .Labels(job.Labels)
            .Annotations(job.Annotations)
            .Controller(job);
        text.Add(0, $"Parallelism:\t{spec?.Parallelism ?? 0}");
        text.Add(0, $"Completions:\t{spec?.Completions?.ToString(CultureInfo.InvariantCulture) ?? "<unset>"}");
        if (spec?.CompletionMode is { Length: > 0 } mode) text.Add(0, $"Completion Mode:\t{mode}");
        if (spec?.Suspend is { } suspend) text.Add(0, $"Suspend:\t{Pieces.Truth(suspend)}");
        if (spec?.BackoffLimit is { } limit) text.Add(0, $"Backoff Limit:\t{limit}");
        text.Fields(0, ("TTL Seconds After Finished", spec?.TtlSecondsAfterFinished));
        if (status?.StartTime is { } start) text.Add(0, $"Start Time:\t{Pieces.Moment(start)}");
        if (status?.CompletionTime is { } end) text.Add(0, $"Completed At:\t{Pieces.Moment(end)}");
        if (status is { StartTime: { } from, CompletionTime: { } to }) text.Add(0, $"Duration:\t{Age.Short(to.Value - from.Value)}");
        if (spec?.ActiveDeadlineSeconds is { } deadline) text.Add(0, $"Active Deadline Seconds:\t{deadline}s");
        var ready = status?.Ready is { } count ? $" ({count} Ready)" : "";
        text.Add(0, $"Pods Statuses:\t{status?.Active ?? 0} Active{ready} / {status?.Succeeded ?? 0} Succeeded / {status?.Failed ?? 0} Failed");
        if (spec?.CompletionMode == "Indexed") text.Fields(0, ("Completed Indexes", Indexes(status?.CompletedIndexes ?? "")));
        text.Add(0, "Pod Template:").Template(spec?.Template);
        return text;
    }

    private static string Indexes(string list) =>
        list.Length > MaxIndexesLength && list.IndexOf(',', MaxIndexesLength) is >= 0 and var end
            ? list[..(end + 1)] + "..." : OrNone(list);

    private static string? Seconds(long? seconds) => seconds is null ? null : $"{seconds}s";

    private static string Phases(IReadOnlyList<Pod> pods)
    {
        int In(string phase) => pods.Count(p => p.Status?.Phase == phase);
        return $"{In("Running")} Running / {In("Pending")} Waiting / {In("Succeeded")} Succeeded / {In("Failed")} Failed";
    }

    private static void Conditions(TabbedText text, IEnumerable<(string Type, string Status, string? Reason)>? conditions) =>
        text.Conditions("Type\tStatus\tReason", conditions?.Select(c => $"{c.Type} \t{c.Status}\t{c.Reason}"));

    private static string Sets(IEnumerable<ReplicaSet> sets) =>
        string.Join(", ",
            sets.Select(s => $"{s.Name} ({s.Status?.Replicas ?? 0}/{s.Spec?.Replicas ?? 0} replicas created)")) is { Length: > 0 } list
            ? list
            : "<none>";
}
