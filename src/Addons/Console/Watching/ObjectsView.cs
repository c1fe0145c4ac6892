using System.Net;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Addons.Console.Watching;

/// <summary>What the page shows of the API's objects.</summary>
/// <param name="Pods">The first pods of each node.</param>
internal sealed record ObjectsView(IReadOnlyList<NodeView> Nodes, IReadOnlyList<PodView> Pods)
{
    /// <summary>The number of all pods.</summary>
    public int PodCount { get; init; }

    /// <summary>The first of the pods that wait for a node.</summary>
    public IReadOnlyList<PodView> Unscheduled { get; init; } = [];

    public int UnscheduledCount { get; init; }

    /// <summary>Those that the diagram has room for.</summary>
    public IReadOnlyList<ServiceView> Services { get; init; } = [];

    public int ServiceCount { get; init; }

    /// <summary>Null unless the cluster has too many nodes to draw them.</summary>
    public ClusterSummary? Summary { get; init; }
}

/// <param name="Ready"><c>True</c>, <c>False</c> or <c>Unknown</c>.</param>
/// <param name="Address">Its InternalIP; empty if it has none.</param>
internal sealed record NodeView(string Name, string Ready, bool Unschedulable, string Address)
{
    private const string PoolLabel = "simulator.mk.dev/pool", DeadAnnotation = "simulator.mk.dev/dead";

    public bool Simulated { get; init; }

    /// <summary>Whether it is a simulated node that has been killed.</summary>
    public bool Dead { get; init; }

    /// <summary>Null if it has none. Only the nodes that are sent to a page have this.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<DeviceGroup>? Devices { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasMoreDevices { get; init; }

    /// <summary>The number of all its pods. Only the nodes that are sent to a page have this.</summary>
    public int PodCount { get; init; }

    /// <summary>The types of the conditions other than Ready that are true, such as <c>DiskPressure</c>.</summary>
    internal string Conditions { get; private init; } = "";

    internal ExtendedResource[]? Resources { get; private init; }

    /// <summary>As a summary counts it.</summary>
    internal string State => Dead ? "dead" : Ready != "True" ? "NotReady" : Unschedulable ? "cordoned" : "Ready";

    public static NodeView Of(Node node) => new(node.Name,
        ShownText.Of(node.ReadyStatus),
        node.Spec?.Unschedulable == true,
        node.Status?.Addresses?.Where(a => a.Type == "InternalIP").Select(a => Reachable(a.Address))
            .FirstOrDefault(a => a is not null) ?? "")
    {
        Conditions = ShownText.Of(string.Join(", ",
            (node.Status?.Conditions ?? []).Where(c => c is { Type: not "Ready", Status: "True" }).Select(c => c.Type))),
        Resources = ExtendedResource.Of(node),
        Simulated = node.Labels.ContainsKey(PoolLabel),
        Dead = node.Labels.ContainsKey(PoolLabel) && node.Annotations.GetValueOrDefault(DeadAnnotation) == "true",
    };

    /// <summary>The node reports its address itself, and the console connects to it.</summary>
    private static string? Reachable(string? text) =>
        IPAddress.TryParse(text, out var address) && address.GetAddressBytes() is [not (0 or 127), _, _, _] and not [169, 254, ..]
            ? address.ToString()
            : null;
}

/// <param name="Node">Empty while the pod is not scheduled.</param>
/// <param name="State">The phase, or what happens to it: <c>Terminating</c>, <c>CrashLoopBackOff</c>.</param>
internal sealed record PodView(string Namespace, string Name, string Node, string State, bool Ready, long Restarts)
{
    /// <summary>Why it has no node, or does not run; null if nothing says so.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Reason { get; init; }

    internal bool IsWell => Ready || Phase == PodPhase.Succeeded;

    internal bool IsUnscheduled => Phase == PodPhase.Pending && Node.Length == 0;

    /// <summary>One of the five phases, whatever a node has written.</summary>
    internal string Phase { get; private init; } = PodPhase.Pending;

    internal DeviceUse? Devices { get; private init; }

    public static PodView Of(Pod pod) => new(pod.Namespace, pod.Name, pod.Spec?.NodeName ?? "", ShownText.Of(StateOf(pod)),
        pod.IsReady,
        pod.Status?.ContainerStatuses?.Sum(c => (long)c.RestartCount) ?? 0)
    {
        Devices = DeviceUse.Of(pod),
        Reason = ReasonOf(pod) is { } reason ? ShownText.Of(reason) : null,
        Phase = pod.Phase is PodPhase.Pending or PodPhase.Running or PodPhase.Succeeded or PodPhase.Failed ? pod.Phase : "Unknown",
    };

    private static string? ReasonOf(Pod pod)
    {
        if (string.IsNullOrEmpty(pod.Spec?.NodeName) && !pod.IsTerminal)
        {
            var refusal = pod.Status?.Conditions?.FirstOrDefault(c => c is { Type: "PodScheduled", Status: "False" });
            return refusal?.Message ?? refusal?.Reason ?? $"The scheduler \"{pod.Spec?.SchedulerName}\" has not tried to schedule it.";
        }

        var containers = (pod.Status?.InitContainerStatuses ?? []).Concat(pod.Status?.ContainerStatuses ?? []);
        return containers.Select(c => c.State?.Waiting?.Message).FirstOrDefault(message => message is not null) ?? pod.Status?.Message;
    }

    private static string StateOf(Pod pod) => pod.Metadata?.DeletionTimestamp is not null ? "Terminating"
        : pod.Status?.ContainerStatuses?.Select(c => c.State?.Waiting?.Reason).FirstOrDefault(r => r is not null)
            ?? pod.Status?.Reason ?? pod.Status?.Phase ?? "Pending";
}
