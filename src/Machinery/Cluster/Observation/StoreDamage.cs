using System.Text.RegularExpressions;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation;

/// <summary>Recognizes a store member whose data is damaged or lost, which no restart repairs, and says how to replace it.</summary>
public static partial class StoreDamage
{
    /// <summary>How long a restarted member can look healthy before the leader reaches it.</summary>
    private static readonly TimeSpan MaxUnnoticed = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan MaxStartTime = TimeSpan.FromMinutes(1);

    /// <summary>Whether the last message of a member is an error about its log or its snapshots.</summary>
    public static bool IsIn(string failure) => DamagedData().IsMatch(failure);

    /// <summary>The error with which a store member keeps ending; null if its data is not known to be damaged.</summary>
    public static string? Of(ProcessStatus process)
    {
        var failure = process.State == "failed" ? process.Reason
            : process.Uptime < (process.IsHealthy ? MaxUnnoticed : MaxStartTime) ? process.LastFailure
            : "";
        return process.Process.Kind == ProcessKind.Store && IsIn(failure) ? failure : null;
    }

    /// <summary>The steps that keep the most data, given the state of the other members.</summary>
    /// <param name="processes">Those of all machines, with the member.</param>
    public static string Remedy(string member, IReadOnlyList<ProcessStatus> processes)
    {
        var all = processes.Where(p => p.Process.Kind == ProcessKind.Store).ToList();
        var damaged = all.First(p => p.Process.Name == member);
        var intact = all.FindAll(p => p.Process.Name != member && Of(p) is null);
        var (store, isMachine) = ($"{Installation.RootCommand} store", damaged.Machine.Length > 0);
        var stop = $"mk stop {Names(all.Where(p => p.Machine == damaged.Machine), " ")}";
        var restore = $"{stop} && {store} snapshot restore FILE && mk up";
        var mount = damaged.LastFailure.Contains("is missing", StringComparison.Ordinal)
            || damaged.Reason.Contains("is missing", StringComparison.Ordinal) ? "if its disk is not mounted, mount it; otherwise " : "";
        if (intact.Count == 0) return $"{Where(damaged)}{mount}restore the newest backup that `{store} backups` lists: {restore}";
        if (intact.Count * 2 <= all.Count)
        {
            return $"go on from the data of {intact[0].Process.Name}: "
                + (isMachine ? $"{Where(intact[0])}sudo mk store recover" : $"{stop} && {store} recover");
        }

        var down = intact.FindAll(p => !Problems.Responds(p));
        return ((intact.Count - down.Count) * 2 > all.Count ? "" : $"first start {Names(down, " and ")}; then ") + (isMachine
            ? $"{Where(damaged)}run `mk leave`, which keeps the volumes, "
                + "and join again with the command that `mk token create --control-plane --print-join-command` prints "
                + $"on {intact[0].Machine}"
            : $"copy the data of the other members: {store} snapshot save FILE && {restore}");
    }

    private static string Where(ProcessStatus process) => process.IsRemote ? $"on {process.Machine}: " : "";

    private static string Names(IEnumerable<ProcessStatus> members, string separator) =>
        string.Join(separator, members.Select(p => p.Process.Name));

    [GeneratedRegex("the log (is damaged|starts at|ends at|has no header|of this member is missing)|there is no log|damaged at offset"
        + @"|\bsegment\b|snapshot file|unknown frame type|found entry|belongs to (another )?member")]
    private static partial Regex DamagedData();
}
