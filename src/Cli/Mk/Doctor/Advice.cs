using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>The parts of findings that depend on where a command has to be typed, or that several checks share.</summary>
internal static partial class Advice
{
    private const int MaxQuoteLength = 300;
    private const int MaxNames = 5;

    /// <summary>A unit's name as a word of a command. Another machine may have reported it, and must not choose the command.</summary>
    public static string UnitWord(string unit) => UnitName().IsMatch(unit) ? $"'{unit}'" : "UNIT";

    /// <summary>What precedes a command for a node, if that is another machine.</summary>
    public static string On(this Facts facts, string node) => facts.Machines.Any(m => m.Name == node && !m.IsLocal) ? $"on {node}: " : "";

    /// <summary>What precedes a command that a worker refuses.</summary>
    public static string OnControlPlane(this Facts facts) => facts.IsWorker ? "on the control plane: " : "";

    /// <summary>The node of a process. The control plane of a local cluster is on none, and has the name of the doctor's own place.
    /// </summary>
    public static string PlaceOf(this Facts facts, ProcessStatus process)
    {
        if (process.Machine.Length > 0) return process.Machine;
        if (process.Process.Kind == ProcessKind.SimulatedNode) return process.Process.Name;
        return process.Process.RunsOn > 0 ? facts.Plan.NodeName(process.Process.RunsOn) : facts.OwnName;
    }

    /// <summary>The nodes that share the doctor's own kernel and packages.</summary>
    public static IEnumerable<string> OwnPlaces(this Facts facts) =>
        facts.Plan.NodeNumbers.Select(facts.Plan.NodeName).Append(facts.OwnName);

    public static string JoinAgain(bool isControlPlane) =>
        $"join again with the command that `mk token create{(isControlPlane ? " --control-plane" : "")} --print-join-command` prints "
        + "on the control plane";

    /// <summary>For this machine, if it can no longer talk to the cluster.</summary>
    public static string ResetAndJoin(this Facts facts) => $"run `mk leave {facts.Plan.NodeName(1)}` on the control plane "
        + $"if it still lists this machine, `sudo mk reset` here, and {JoinAgain(!facts.IsWorker)}";

    /// <summary>The latest warning about an object, as a sentence after a space; empty if there is none.</summary>
    public static string LastWarning(this ApiFacts api, IKubeObject item) =>
        api.Warnings.Where(e => e.InvolvedObject?.Uid == item.Uid).MaxBy(e => e.LastTimestamp?.Value)?.Message is { } message
            ? $" The last warning for {item.Name}: {LongText.Shorten(message, MaxQuoteLength)}"
            : "";

    public static string List(IEnumerable<string> names)
    {
        var all = names.Distinct().ToList();
        return string.Join(", ", all.Take(MaxNames)) + (all.Count > MaxNames ? $" and {all.Count - MaxNames} more" : "");
    }

    /// <summary>The message of an event or an error, short enough for a finding.</summary>
    public static string Quote(string? message) => LongText.Shorten(message ?? "", MaxQuoteLength);

    [GeneratedRegex(@"^\w[\w@:.\\-]*\z")]
    private static partial Regex UnitName();
}
