using System.Globalization;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Cluster.Observation.Checkups;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Whether each machine can write to its disks.</summary>
internal static partial class DiskChecks
{
    private const string Effect = "Its pods may fail, and its member of the store may step aside. "
        + "The other machines go on, as long as a majority of the control plane can.";

    public static IEnumerable<Finding> TakeWrites(Facts facts) =>
        from machine in facts.Checkups
        from disk in machine.Value?.Disks ?? []
        where disk.State != DiskState.Writable
        select new Finding($"the disk of {machine.Key} at {disk.Mount} {Describe(disk.State)}", Effect,
            facts.On(machine.Key) + Remedy(disk, facts)).At(machine.Key);

    public static IEnumerable<Finding> AreMounted(Facts facts) =>
        from machine in facts.Checkups
        from unit in machine.Value?.MissingMounts ?? []
        let word = Advice.UnitWord(unit)
        select new Finding($"the mount {unit} is missing on {machine.Key}",
            "It has files of the cluster, so systemd starts none of the cluster's processes without it.",
            $"{facts.On(machine.Key)}sudo systemctl start {word} && sudo mk up; if the mount fails, `journalctl -u {word}` says why, "
                + "and /etc/fstab has its settings").At(machine.Key);

    public static string? Untried(Facts facts) =>
        Advice.List(facts.Checkups.Where(machine => machine.Value?.Disks is null or []).Select(machine => machine.Key)) is [_, ..] names
            ? $"unknown for {names}, which needs sudo or an agent that tries them"
            : null;

    public static bool IsSick(Facts facts, string machine) =>
        facts.Checkups.GetValueOrDefault(machine)?.Disks.Any(disk => disk.State != DiskState.Writable) == true;

    /// <summary>How to make room on a machine; null if it is not known what takes its space.</summary>
    public static string? MakeRoom(Facts facts, string machine) =>
        facts.Checkups.GetValueOrDefault(machine)?.Disks.FirstOrDefault(disk => disk.Largest is not null) is { } disk
            ? MakeRoom(disk, facts)
            : null;

    private static string Describe(DiskState state) => state switch
    {
        DiskState.Full => "is full",
        DiskState.ReadOnly => "is read-only",
        DiskState.Hanging => "does not respond",
        _ => "fails with I/O errors",
    };

    private static string Remedy(DiskReport disk, Facts facts)
    {
        var mount = PlainPath().IsMatch(disk.Mount) ? disk.Mount : "MOUNT";
        return disk.State switch
        {
            DiskState.Full => MakeRoom(disk, facts),

            // The kernel refuses the first command after errors, and a boot checks the file system.
            DiskState.ReadOnly => $"sudo mount -o remount,rw {mount} || sudo systemctl reboot",
            DiskState.Hanging => $"sudo fsfreeze --unfreeze {mount}; if it is not frozen, `sudo dmesg` says what the disk waits for",
            _ => "sudo systemctl reboot; if the errors return, `sudo dmesg` names the device to replace",
        };
    }

    private static string MakeRoom(DiskReport disk, Facts facts)
    {
        // A tenant can name a file, so the path ends before the first name that could be taken for a part of the advice.
        var names = (disk.Largest ?? "").Split('/').Skip(1).TakeWhile(name => PlainPath().IsMatch($"/{name}")).ToList();
        var path = "/" + string.Join('/', names);
        if (names.Count == 0) return "free space or inodes, or enlarge the disk; `df -h` and `df -i` show what is left";

        var size = string.Create(CultureInfo.InvariantCulture, $"{disk.LargestBytes / (double)(1 << 30):0.0} GiB");
        var volume = facts.Api?.Volumes.FirstOrDefault(v => v.Spec?.Local?.Path is { } folder
            && $"{path}/".StartsWith($"{folder}/", StringComparison.Ordinal));
        if (volume?.Spec?.ClaimRef is { } claim)
            return $"make room in the volume of the claim {claim.Namespace}/{claim.Name}, or enlarge the disk; {path} takes {size}";
        if (names.Contains("store-1") && !names.Contains("nodes") && !names.Contains("volumes")) return DataChecks.FreeSpace;

        return $"free space, or enlarge the disk; {path} takes {size}";
    }

    [GeneratedRegex(@"^/[\w/.-]*\z")]
    private static partial Regex PlainPath();
}
