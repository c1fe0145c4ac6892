using System.Globalization;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>The CPU time that a cgroup allows its processes.</summary>
/// <param name="File">The file of the cgroup that sets it.</param>
public sealed record CpuLimit(double Cores, string File)
{
    /// <summary>What is written to the file to remove the limit.</summary>
    public string Unlimited => File.EndsWith("cpu.max", StringComparison.Ordinal) ? "max" : "-1";

    /// <summary>The lowest limit among the cgroup of a process and those above it; null if there is none.</summary>
    /// <param name="read">The content of a file; null if it does not exist.</param>
    public static CpuLimit? Of(int pid, Func<string, string?> read) => (
        from line in read($"/proc/{pid}/cgroup")?.Split('\n') ?? []
        let fields = line.Split(':', 3)
        where fields.Length == 3 && (fields[1].Length == 0 || fields[1].Split(',').Contains("cpu"))
        let controller = fields[1].Length == 0 ? "/sys/fs/cgroup" : "/sys/fs/cgroup/cpu"
        // The cgroup of another container is not visible here, but it is the root of what that container sees.
        from folder in WithAncestors(fields[2]).Select(cgroup => controller + cgroup).Append($"/proc/{pid}/root{controller}")
        select fields[1].Length == 0 ? Version2(folder, read) : Version1(folder, read))
        .OfType<CpuLimit>().MinBy(l => l.Cores);

    private static IEnumerable<string> WithAncestors(string cgroup)
    {
        for (var at = cgroup; at is not null; at = Path.GetDirectoryName(at)) yield return at.TrimEnd('/');
    }

    private static CpuLimit? Version2(string folder, Func<string, string?> read) =>
        read(folder + "/cpu.max")?.Split(' ') is [var quota, var period] ? From(quota, period, folder + "/cpu.max") : null;

    private static CpuLimit? Version1(string folder, Func<string, string?> read) =>
        From(read(folder + "/cpu.cfs_quota_us"), read(folder + "/cpu.cfs_period_us"), folder + "/cpu.cfs_quota_us");

    private static CpuLimit? From(string? quota, string? period, string file) =>
        double.TryParse(quota, CultureInfo.InvariantCulture, out var allowed) && allowed > 0
            && double.TryParse(period, CultureInfo.InvariantCulture, out var each) ? new CpuLimit(allowed / each, file) : null;
}
