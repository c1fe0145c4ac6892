using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Backups;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Store.Operations.Recovery;

/// <summary>Flags of the commands for a lost quorum.</summary>
public sealed record RecoverOptions
{
    [Flag("data-dir", "Paths to the data directories of all members that are left.")]
    public string[] DataDir { get; init; } = [];

    [Flag("yes", "Recover the cluster. Without this flag the command only describes what it would do and what may be lost.")]
    public bool Yes { get; init; }

    [Flag("bump-revision", "How much to increase the revision. By default, it continues above all revisions that have been used.")]
    public long? BumpRevision { get; init; }

    [Flag("write-out", "Output format: table or json.")]
    public string WriteOut { get; init; } = "table";
}

internal sealed record SaveOptions
{
    [Flag("data-dir", "Path to the data directory of a stopped member.")]
    public string DataDir { get; init; } = "";
}

/// <summary>
/// <c>mk-store inspect</c> reports on the folders of members. <c>mk-store recover</c> creates a new cluster from the best of them, after
/// reporting what may be lost. <c>mk-store --force-new-cluster</c> does this for its own folder when it starts.
/// </summary>
internal static class RecoverCommands
{
    public static async Task<int> InspectAsync(string[] args)
    {
        var bound = FlagBinder.Bind<RecoverOptions>("mk-store inspect", args, "ETCD");
        if (bound.Options is not { } options) return bound.Report();
        var reports = await ReadAsync(options);
        Console.Write(options.WriteOut == "json"
            ? JsonSerializer.Serialize(reports, ReportJson.Default.IReadOnlyListMemberReport) + "\n"
            : Table(reports));
        return reports.All(r => r.Unreadable is null) ? 0 : 1;
    }

    /// <summary><c>mk-store snapshot save FILE --data-dir DIR</c>: a snapshot of a stopped member, with every entry of its log.</summary>
    public static async Task<int> SaveAsync(string file, string[] args)
    {
        var bound = FlagBinder.Bind<SaveOptions>("mk-store snapshot save", args, "ETCD");
        if (bound.Options is not { } options) return bound.Report();
        if (options.DataDir.Length == 0) throw new InvalidOperationException("--data-dir is required: the data folder of a stopped member");
        using var member = await OfflineMember.ReadAsync(options.DataDir, CancellationToken.None);
        await MemberRecovery.SaveAsync(member, file, CancellationToken.None);
        Console.WriteLine($"Snapshot saved at {file}");
        return 0;
    }

    public static async Task<int> RecoverAsync(string[] args)
    {
        var bound = FlagBinder.Bind<RecoverOptions>("mk-store recover", args, "ETCD");
        if (bound.Options is not { } options) return bound.Report();
        if (options.Yes) Array.ForEach(options.DataDir, MemberRecovery.Finish);
        var reports = await ReadAsync(options);
        var advice = RecoveryAdvice.From(reports);
        Console.Write(Table(reports) + "\n" + string.Join('\n', advice.Words) + "\n\n");
        if (advice.Best is not { } best) return 1;
        if (!options.Yes)
        {
            Console.WriteLine(
                $"Nothing has been changed. With --yes, {best.Name} starts a new cluster from {best.DataDir}, with a higher revision. Stop all members first.");
            return 2;
        }

        using var folder = DataFolderLock.Take(best.DataDir);
        Console.Write(NextSteps(best, await MemberRecovery.RunAsync(best.DataDir, options.BumpRevision, CancellationToken.None)));
        return 0;
    }

    /// <summary>
    /// Before a member starts: completes an interrupted recovery, and starts one if the flags request it and the member is not already
    /// alone.
    /// </summary>
    public static async Task PrepareAsync(StoreOptions options, ILogger log, CancellationToken cancellationToken)
    {
        MemberRecovery.Finish(options.DataFolder);
        SnapshotRestore.RequireFinished(options.DataFolder);
        if (!options.ForceNewCluster || !Directory.Exists(Path.Combine(options.DataFolder, "member"))) return;
        var report = await MemberReport.OfAsync(options.DataFolder, cancellationToken);
        if (report.Unreadable is { } reason) throw new InvalidOperationException($"--force-new-cluster: {reason}");
        if (report is { IsVoter: true, Voters.Count: 1 }) return;
        StoreLog.ForcingNewCluster(log, report.LastIndex, report.Revision, report.Voters.Count);
        var made = await MemberRecovery.RunAsync(options.DataFolder, bump: null, cancellationToken);
        StoreLog.ForcedNewCluster(
            log, made.Cluster.ClusterId.ToString("x", CultureInfo.InvariantCulture), made.Cluster.Revision, made.SetAside);
    }

    private static async Task<IReadOnlyList<MemberReport>> ReadAsync(RecoverOptions options)
    {
        if (options.DataDir.Length == 0) throw new InvalidOperationException("--data-dir is required: the data folders of the members");
        var reports = new List<MemberReport>();
        foreach (var folder in options.DataDir) reports.Add(await MemberReport.OfAsync(folder, CancellationToken.None));
        return reports;
    }

    private static string Table(IReadOnlyList<MemberReport> reports) => Columns.Format(
        ["MEMBER", "DATA", "TERM", "COMMITTED", "LAST INDEX", "REVISION", "KEYS"],
        reports.Select(r => r.Unreadable is { } reason
            ? ["?", r.DataDir, $"cannot be read: {reason}", "", "", "", ""]
            : new[]
            {
                r.Name, r.DataDir, Text(r.Term), Text(r.Committed), $"{r.LastIndex} (term {r.LastTerm})", $"{r.Revision}", $"{r.Keys}",
            }));

    private static string NextSteps(MemberReport best, RecoveredMember made) => $"""
        {best.Name} is now the only member of the new cluster {made.Cluster.ClusterId:x}, with {made.Cluster.Keys} keys at revision {made.Cluster.Revision}.
        Its previous data is in {made.SetAside}. A snapshot of the recovered keys is in {made.Snapshot}.

        Next steps:
          1. Start {best.Name} with the same flags as before. Its clients have to list all keys again, because earlier revisions are compacted.
          2. Add the other members, one at a time. Move the member's old data folder away, then run
               etcdctl member add NAME --peer-urls=URL --learner
             and start it with --initial-cluster-state=existing and an --initial-cluster that contains {best.Name}={string.Join(',', best.PeerUrls)} and the new member.
             When it has caught up, run
               etcdctl member promote ID
          To restore all members at once instead, run mk-store snapshot restore {made.Snapshot} for each member with the complete --initial-cluster.

        """;

    private static string Text(ulong number) => number.ToString(CultureInfo.InvariantCulture);
}
