using System.Globalization;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Whether the data is safe, and its disk fast and large enough.</summary>
internal static class DataChecks
{
    public const string FreeSpace = "mk store compact && mk store defrag";

    /// <summary>Operators aim at 10 ms and are alerted at this.</summary>
    private static readonly TimeSpan SlowWrite = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan OldBackup = TimeSpan.FromHours(6);
    private static readonly TimeSpan ExpiresSoon = TimeSpan.FromDays(30);
    private const double NearlyFull = 0.7;
    private const double NoticeablePart = 0.1;

    public static IEnumerable<Finding> HasProvenBackup(Facts facts)
    {
        var backUp = $"{Installation.RootCommand} store backups create";
        if (facts.ProvenBackup is not { } taken)
        {
            yield return new Finding("there is no backup that has been restored successfully",
                "Whether a backup is complete is known only after it has been restored.", backUp);
        }
        else if (facts.Now - taken > OldBackup)
        {
            yield return new Finding(Text($"the last proven backup is {(facts.Now - taken).TotalHours:0} hours old"),
                "Everything that was changed since then would be lost with the store.", backUp);
        }

        if (facts.UploadFailure is { } reason)
            yield return new Finding($"the newest backup is not in the bucket: {reason}",
                "It would be lost with the machines.", "mk init --backup-url URL --backup-credentials FILE");
    }

    public static IEnumerable<Finding> BackupsAreOwn(Facts facts)
    {
        var delete = $"if you do not need them, delete the files that `{Installation.RootCommand} store backups` lists for that cluster";
        foreach (var other in facts.OtherClusters.Found)
        {
            var title = Text($"{other.Place} also has backups of {other.Name}: {other.Backups}, the last from {other.LastBackup:u}");
            yield return other.RanAtSameTime
                ? new Finding(title,
                    "That cluster has run at the same time as this one. Neither deletes the other's backups, "
                        + "and a restore asks which to take.",
                    $"give one of the clusters another place; {delete}")
                : Predecessor(title, mayRun: facts.Now - other.LastBackup < TimeSpan.FromDays(2)) with { Role = Role.Remark };
        }

        Finding Predecessor(string title, bool mayRun) => mayRun
            ? new(title, "That cluster may still be running, for example if this one is a practice copy.", "keep them")
            : new(title, "They take up space, because a cluster deletes only its own backups.", delete);
    }

    /// <summary>Members that share a disk are one finding.</summary>
    public static IEnumerable<Finding> DisksHaveSpace(Facts facts) =>
        from member in facts.Processes
        where 1 - Share(member, "diskFree", "diskSize") >= NearlyFull
        group member by (member.Machine, member.Numbers["diskSize"]) into disk
        where !DiskChecks.IsSick(facts, disk.Key.Machine)
        let used = 1 - Share(disk.First(), "diskFree", "diskSize")
        select new Finding(
            Text($"the disk of {string.Join(", ", disk.Select(m => m.Process.Name))} is {used * 100:0}% full"),
            "When the disks of a majority are full, the store refuses writes, while reads still work: the failure looks like one of the "
                + "applications.",
            ControlPlaneChecks.Where(disk.First()) + MakeRoom(disk.First(), facts));

    public static IEnumerable<Finding> QuotaHasSpace(Facts facts)
    {
        if (facts.Processes.Max(p => Share(p, "size", "quota")) is not (>= NearlyFull and var used)) yield break;
        yield return new Finding(Text($"the store uses {used * 100:0}% of its quota"),
            "At 100%, the store refuses writes, while reads still work.",
            $"{facts.OnControlPlane()}raise the quota, or delete objects that you do not need, and then: {FreeSpace}");
    }

    public static IEnumerable<Finding> DisksAreFast(Facts facts) =>
        from member in facts.Processes
        let write = TimeSpan.FromSeconds(member.Numbers.GetValueOrDefault("diskSeconds"))
        where write >= SlowWrite
        select new Finding(Text($"the disk of {member.Process.Name} needs {write.TotalMilliseconds:0} ms for a write"),
            "Every change of the cluster waits for the disks of a majority. Above 100 ms, leaders change and controllers fall behind.",
            ControlPlaneChecks.Where(member) + (member.Faults.Count > 0 ? $"mk heal {member.Process.Name}"
                : "keep other programs off that disk, or move the state folder to a faster one"));

    public static IEnumerable<Finding> CertificatesAreValid(Facts facts)
    {
        var soon = facts.Certificates.Where(c => c.Value - facts.Now < ExpiresSoon).OrderBy(c => c.Value).ToList();
        if (soon.Count == 0) yield break;
        var expired = soon.Count(c => c.Value <= facts.Now);
        yield return new Finding(
            expired > 0 ? $"{expired} certificates have expired"
                : Text($"{soon.Count} certificates expire within {(soon[^1].Value - facts.Now).TotalDays:0} days, first {soon[0].Key}"),
            "Components with an expired certificate cannot connect any more.",
            expired == 0 ? "mk certs renew"
            : facts.IsWorker ? $"if the clock is right, {facts.ResetAndJoin()}" : "if the clock is right: mk certs renew")
        { Role = expired > 0 ? Role.Cause : Role.Risk, Places = [.. facts.OwnPlaces()] };
    }

    /// <summary>The members that have not reported their numbers; null if all have.</summary>
    public static string? SilentMembers(Facts facts) => Advice.List(facts.Processes
        .Where(p => p.Process.Kind == ProcessKind.Store && (p.State != "running" || !Problems.Responds(p))).Select(p => p.Process.Name))
        is [_, ..] names ? $"unknown for {names}" : null;

    /// <summary>Compacting helps only if the store's own data takes a noticeable part of the disk.</summary>
    private static string MakeRoom(ProcessStatus member, Facts facts)
    {
        if (member.Faults.Count > 0) return $"mk heal {member.Process.Name}";
        if (DiskChecks.MakeRoom(facts, member.Machine) is { } known) return known;
        return Share(member, "size", "diskSize") >= NoticeablePart
            ? FreeSpace
            : "free space, or enlarge the disk; `df -h` shows what is left";
    }

    /// <summary>Null if the process does not report both numbers.</summary>
    private static double? Share(ProcessStatus process, string part, string whole) =>
        process.Numbers.TryGetValue(part, out var some) && process.Numbers.GetValueOrDefault(whole) is > 0 and var all ? some / all : null;

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
