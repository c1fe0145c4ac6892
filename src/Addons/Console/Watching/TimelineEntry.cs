using System.Collections.Frozen;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Addons.Console.Watching;

/// <summary>An entry of the timeline, in the form of the changes of <c>mk watch</c>.</summary>
/// <param name="Observer">Who saw it.</param>
internal sealed record TimelineEntry(DateTimeOffset Time, string Kind, string Process, string Text, string Observer)
{
    private const int UsualStartupFailures = 15;

    /// <summary>The entry leads to the first state from this time on, which is the first one that shows its effect.</summary>
    public DateTimeOffset Seen { get; init; }

    /// <summary>The reasons of Events that tell what a failure leads to. All warnings do, too.</summary>
    private static readonly FrozenSet<string> Reasons =
        new[] { "NodeNotReady", "NodeReady", "RemovingNode", "ScalingReplicaSet" }.ToFrozenSet();

    private static readonly FrozenSet<string> Evictions = new[] { "TaintManagerEviction", "Evicted", "Preempted" }.ToFrozenSet();

    /// <summary>Null if the Event does not belong into the timeline.</summary>
    public static TimelineEntry? Of(Event happened) =>
        (happened.Type == "Warning" && !IsUsualStart(happened))
        || Reasons.Contains(happened.Reason ?? "") || Evictions.Contains(happened.Reason ?? "")
            ? new TimelineEntry(TimeOf(happened), Evictions.Contains(happened.Reason ?? "") ? "eviction" : "event",
                NodeOf(happened) is { Length: > 0 } node ? ShownText.Of("kubelet-" + node) : "",
                ShownText.Of($"{NamespaceOf(happened)}{happened.InvolvedObject?.Kind} {happened.InvolvedObject?.Name}: {happened.Message}"),
                ShownText.Of(happened.Source?.Component ?? happened.ReportingComponent ?? ""))
            : null;

    /// <summary>The add-ons and the static pods are probed from their first second, so that they are ready as soon as they can be. That
    /// such a probe fails means something only when it goes on failing.</summary>
    private static bool IsUsualStart(Event happened) =>
        happened is { Metadata.Namespace: "kube-system", Reason: "Unhealthy", Count: null or <= UsualStartupFailures }
        && happened.Message?.StartsWith("Startup probe failed", StringComparison.Ordinal) == true;

    /// <summary>It comes first, because it is the only part of an Event that a tenant cannot forge.</summary>
    private static string NamespaceOf(Event happened) => happened.Metadata?.Namespace is { Length: > 0 } ns ? $"[{ns}] " : "";

    private static string? NodeOf(Event happened) => happened.InvolvedObject is { Kind: "Node" } node ? node.Name : happened.Source?.Host;

    public static DateTimeOffset TimeOf(Event happened) =>
        happened.LastTimestamp?.Value ?? happened.Series?.LastObservedTime?.Value ?? happened.EventTime?.Value
            ?? happened.Metadata?.CreationTimestamp?.Value ?? default;
}
