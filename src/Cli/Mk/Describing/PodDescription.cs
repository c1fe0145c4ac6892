using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Describing;

internal static class PodDescription
{
    public static TabbedText Of(Pod pod, DateTimeOffset now)
    {
        var (spec, status) = (pod.Spec, pod.Status);
        var text = new TabbedText().Add(0, $"Name:\t{pod.Name}")
            .Add(0, $"Namespace:\t{pod.Namespace}")
            .Add(0, $"Priority:\t{spec?.Priority ?? 0}");
        if (spec?.PriorityClassName is { Length: > 0 } priority) text.Add(0, $"Priority Class Name:\t{priority}");
        if (spec?.RuntimeClassName is { Length: > 0 } runtime) text.Add(0, $"Runtime Class Name:\t{runtime}");
        text.Add(0, $"Service Account:\t{spec?.ServiceAccountName ?? "default"}");
        text.Add(0, spec?.NodeName is { Length: > 0 } node ? $"Node:\t{node}/{status?.HostIP}" : "Node:\t<none>");
        if (status?.StartTime is { } start) text.Add(0, $"Start Time:\t{Pieces.Moment(start)}");
        text.Labels(pod.Labels).Annotations(pod.Annotations);
        Phase(text, pod, now);
        Addresses(text, status);
        text.Controller(pod);
        text.Containers("Init Containers", spec?.InitContainers, status?.InitContainerStatuses, template: false);
        text.Containers("Containers", spec?.Containers, status?.ContainerStatuses, template: false);
        text.Containers("Ephemeral Containers", spec?.EphemeralContainers?.Select(c => c.AsContainer()).ToList(),
            status?.EphemeralContainerStatuses, template: false);
        if (spec?.ReadinessGates is { Count: > 0 } gates)
            text.Add(0, "Readiness Gates:").Add(1, string.Join('\n', gates.Select(g => g.ConditionType)));
        if (status?.Conditions is { Count: > 0 } conditions)
        {
            text.Add(0, "Conditions:").Add(1, "Type\tStatus");
            foreach (var condition in conditions) text.Add(1, $"{condition.Type} \t{condition.Status} ");
        }

        text.Volumes(spec?.Volumes, template: false);
        text.Add(0, $"QoS Class:\t{status?.QosClass}");
        text.Placement(spec, level: 0);
        text.SpreadConstraints(spec, level: 0);
        return text;
    }

    private static void Phase(TabbedText text, Pod pod, DateTimeOffset now)
    {
        if (pod.Metadata?.DeletionTimestamp is { } end)
            text.Add(0, $"Status:\tTerminating (lasts {Age.Short(now - end.Value)})")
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
