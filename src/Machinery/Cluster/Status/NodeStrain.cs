using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Cluster.Status;

/// <summary>A reason for which a running node evicts or refuses pods. The texts are fixed, because a node writes its own conditions.
/// </summary>
/// <param name="Text">Follows the name of the node, as in <c>m2 lacks inodes</c>.</param>
/// <param name="Effect">What follows from it, as a sentence.</param>
/// <param name="Remedy">What to do on the node's machine.</param>
public sealed record NodeStrain(string Text, string Effect, string Remedy)
{
    private const string Evicts = "It evicts pods and refuses new ones, and may go on refusing them for five minutes after that is fixed.";
    private const string Refuses = "It gets no new pods.";

    private static readonly NodeStrain Memory = new("lacks memory", Evicts,
        "stop what `ps -eo rss,comm --sort=-rss` lists first, or give its pod a memory limit");

    private static readonly NodeStrain Space = new("lacks disk space", Evicts,
        "free space on the disk of the state folder; `df -h` shows what is left, and `sudo du -xh -d 2 /` what uses it");

    private static readonly NodeStrain Inodes = new("lacks inodes", Evicts,
        "remove files from the disk of the state folder; `df -i` shows what is left, and `sudo du -x --inodes -d 2 /` where they are");

    private static readonly NodeStrain Disk = new("lacks disk space or inodes", Evicts,
        "free the disk of the state folder; `df -h` and `df -i` show what is left");

    private static readonly NodeStrain Pids = new("lacks process IDs", Evicts,
        "stop what `ps -eo nlwp,comm --sort=-nlwp` lists first, or raise the sysctls kernel.pid_max and kernel.threads-max");

    private static readonly NodeStrain Network = new("has no network for pods", Refuses,
        "repair what has set its condition NetworkUnavailable: the CNI plugin, or the cloud controller manager");

    private static readonly NodeStrain Shutdown =
        new("is shutting down", "It ends its pods, and refuses new ones.", "wait until it has shut down, and start it again");

    /// <summary>Empty if the node takes pods, is only cordoned, or no longer reports.</summary>
    public static IReadOnlyList<NodeStrain> Of(Node node) => [.. (node.Status?.Conditions ?? []).SelectMany(Of).Distinct()];

    /// <summary>The texts in one phrase; empty if there are none.</summary>
    public static string Describe(IEnumerable<NodeStrain> strains) => string.Join(" and ", strains.Select(s => s.Text));

    /// <summary>When the node has begun to report this; null if it does not say.</summary>
    internal DateTimeOffset? SinceOn(Node node) =>
        node.Status?.Conditions?.Where(c => Of(c).Contains(this)).Min(c => c.LastTransitionTime?.Value);

    /// <summary>No more of a node than <see cref="Of(Node)"/> and its readiness need.</summary>
    internal static Node Essentials(Node node) => new()
    {
        Metadata = node.Identity,
        Status = new NodeStatus
        {
            Conditions =
            [
                .. from c in node.Status?.Conditions ?? []
                   let isStrain = Of(c).Length > 0
                   where isStrain || c.Type == "Ready"
                   select new NodeCondition
                   {
                       Type = c.Type,
                       Status = c.Status,
                       Message = isStrain ? c.Message : null,
                       LastTransitionTime = isStrain ? c.LastTransitionTime : null,
                   },
            ],
        },
    };

    private static NodeStrain[] Of(NodeCondition condition) => (condition.Type, condition.Status) switch
    {
        ("MemoryPressure", "True") => [Memory],
        ("DiskPressure", "True") => condition.Message?.Split(": it lacks ") switch
        {
            [_, "space"] => [Space],
            [_, "inodes"] => [Inodes],
            [_, "space and inodes"] => [Space, Inodes],
            _ => [Disk],
        },
        ("PIDPressure", "True") => [Pids],
        ("NetworkUnavailable", "True") => [Network],
        ("Ready", "False") when condition.Message?.Contains("node is shutting down", StringComparison.Ordinal) == true => [Shutdown],
        _ => [],
    };
}
