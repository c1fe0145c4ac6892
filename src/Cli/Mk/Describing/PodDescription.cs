using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Describing;

internal static class PodDescription
{
    public static TabbedText Of(Pod pod, DateTimeOffset now)
    {
        var (spec, status) = (pod.Spec, pod.Status);
        var text = Pieces.Head(pod).Fields(0, ("Priority", spec?.Priority), ("Priority Class Name", Pieces.IfAny(spec?.PriorityClassName)),
            ("Runtime Class Name", Pieces.IfAny(spec?.RuntimeClassName)), ("Service Account", Pieces.IfAny(spec?.ServiceAccountName)));
        text.Add(0, spec?.NodeName is { Length: > 0 } node ? $"Node:\t{node}/{status?.HostIP}" : "Node:\t<none>");
        if (status?.StartTime is { } start) text.Add(0, $"Start Time:\t{Pieces.Moment(start)}");
        text.Labels(pod.Labels).Annotations(pod.Annotations);
        Phase(text, pod, now);
        var seccomp = spec?.SecurityContext?.SeccompProfile;
        text.Fields(0, ("SeccompProfile", seccomp?.Type), ("LocalhostProfile", seccomp?.LocalhostProfile));
        Addresses(text, status);
        text.Controller(pod).Fields(0, ("NominatedNodeName", Pieces.IfAny(status?.NominatedNodeName)));
        if (spec?.Resources is { } resources) text.Add(0, "Resources:").Resources(1, resources);
        text.Containers("Init Containers", spec?.InitContainers, status?.InitContainerStatuses, pod);
        text.Containers("Containers", spec?.Containers, status?.ContainerStatuses, pod);
        text.Containers("Ephemeral Containers", spec?.EphemeralContainers?.Select(c => c.AsContainer()).ToList(),
            status?.EphemeralContainerStatuses, pod);
        Statuses(text, "Readiness Gates", spec?.ReadinessGates?.Select(gate =>
            (gate.ConditionType, status?.Conditions?.FirstOrDefault(c => c.Type == gate.ConditionType)?.Status ?? Pieces.None)));
        Statuses(text, "Conditions", status?.Conditions?.Select(c => (c.Type, c.Status)));
        text.Volumes(spec?.Volumes, template: false);
        text.Add(0, $"QoS Class:\t{QosClass.Of(pod)}");
        text.Placement(spec, level: 0);
        text.SpreadConstraints(spec, level: 0);
        text.SchedulingGroup(spec, level: 0);
        return text;
    }

    private static void Statuses(TabbedText text, string title, IEnumerable<(string Type, string Status)>? conditions)
    {
        if (conditions?.ToList() is [_, ..] all)
            text.Add(0, title + ":").Add(1, "Type\tStatus").Lines(1, all.Select(c => $"{c.Type} \t{c.Status} "));
    }

    private static void Phase(TabbedText text, Pod pod, DateTimeOffset now)
    {
        if (pod.Metadata?.DeletionTimestamp is { } end && !pod.IsTerminal)
            text.Add(0, $"Status:\tTerminating (lasts {Pieces.Since(end, now)})")
                .Add(0, $"Termination Grace Period:\t{pod.Metadata.DeletionGracePeriodSeconds}s");
        else text.Add(0, $"Status:\t{pod.Status?.Phase}");
        if (pod.Status?.Reason is { Length: > 0 } reason) text.Add(0, $"Reason:\t{reason}");
        if (pod.Status?.Message is { Length: > 0 } message) text.Add(0, $"Message:\t{message}");
    }

    private static void Addresses(TabbedText text, PodStatus? status)
    {
        text.Add(0, $"IP:\t{status?.PodIP}");
        if (status?.PodIPs is not { Count: > 0 } addresses)
        {
            text.Add(0, "IPs:\t<none>");
            return;
        }

        text.Add(0, "IPs:");
        foreach (var address in addresses) text.Add(1, $"IP:\t{address.Ip}");
    }
}
