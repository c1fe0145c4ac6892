using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Printing;

/// <summary>The JSON documents of <c>mk watch -o json</c>.</summary>
internal static class ViewDocument
{
    /// <summary>The commands that break or repair a process. Those that this program does not have are left out.</summary>
    private static readonly string[] Verbs = ["kill", "pause", "resume", "stop", "start", "cut", "fill-disk", "slow-disk", "heal"];

    /// <param name="commands">The names of all commands.</param>
    /// <param name="shell">What a user types to get to where <c>mk</c> runs.</param>
    /// <returns>One line without its end.</returns>
    public static string Of(ClusterView view, IReadOnlySet<string> commands, string shell) => new JsonObject
    {
        ["time"] = view.Time,
        ["shell"] = shell,
        ["verbs"] = Array(Verbs.Where(commands.Contains), v => v),
        ["machines"] = Array(view.Machines, Machine),
        ["processes"] = Array(view.Processes, Process),
        ["connections"] = Array(view.Connections, c => new JsonObject { ["from"] = c.From, ["to"] = c.To, ["count"] = c.Count }),
        ["problems"] = Array(view.Problems, p => new JsonObject
        {
            ["id"] = p.Id,
            ["title"] = p.Title,
            ["fails"] = p.Fails,
            ["works"] = p.Works,
            ["repair"] = p.Repair,
            ["repairElsewhere"] = p.RepairElsewhere,
            ["outage"] = p.IsOutage,
            ["since"] = p.Since,
            ["mayBeOlder"] = p.MayBeOlder,
            ["paths"] = Array(p.Paths, path => new JsonObject { ["from"] = path.From, ["to"] = path.To }),
        }),
        ["changes"] = Array(view.Changes, c => new JsonObject
        {
            ["time"] = c.Time,
            ["kind"] = Name(c.Kind.ToString()),
            ["process"] = c.Process,
            ["text"] = c.Text,
        }),
    }.ToJsonString();

    private static JsonObject Machine(MachineStatus status) => new()
    {
        ["name"] = status.Name,
        ["address"] = status.Machine.Address,
        ["controlPlane"] = status.Machine.IsControlPlane,
        ["local"] = status.IsLocal,
        ["ready"] = status.IsReady,
        ["version"] = status.Version,
        ["down"] = status.IsDown,
        ["failure"] = status.Failure,
        ["reason"] = status.Reason,
    };

    private static JsonObject Process(ProcessStatus status) => new()
    {
        ["name"] = status.Process.Name,
        ["kind"] = Name(status.Process.Kind.ToString()),
        ["node"] = status.Process.Kind == ProcessKind.SimulatedNode ? status.Process.Name
            : status.Machine.Length > 0 || status.Process.Node == 0 ? status.Machine : ClusterNetwork.NodeName(status.Process.Node),
        ["components"] = Array(status.Process.Components, c => c),
        ["remote"] = status.IsRemote,
        ["address"] = status.Process.Address,
        ["state"] = status.State,
        ["pid"] = status.Pid,
        ["uptime"] = status.Uptime?.TotalSeconds,
        ["restarts"] = status.Restarts,
        ["cpu"] = status.CpuPercent,
        ["memory"] = status.ResidentBytes,
        ["pss"] = status.ProportionalBytes,
        ["role"] = status.Role,
        ["reason"] = status.Reason,
        ["numbers"] = new JsonObject(status.Numbers.Select(n => KeyValuePair.Create<string, JsonNode?>(n.Key, n.Value))),
    };

    private static JsonArray Array<T>(IEnumerable<T> items, Func<T, JsonNode?> convert) => new([.. items.Select(convert)]);

    private static string Name(string name) => JsonNamingPolicy.CamelCase.ConvertName(name);
}
