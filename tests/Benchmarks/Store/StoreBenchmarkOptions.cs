using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Benchmarks.Store;

/// <summary>What to measure, and where.</summary>
internal sealed record StoreBenchmarkOptions : IBenchmarkOptions
{
    private const double MaxSeconds = 3600;

    [Flag("workloads", "Names of rows, or what they begin with up to a dash, such as put-1,get,cold,watch,memory. All by default.")]
    public IReadOnlyList<string> Workloads { get; init; } = [];

    [Flag("quick", "Use smaller defaults, for a first impression.")]
    public bool Quick { get; init; }

    [Flag("seconds", "The duration of each measurement (default 4, or 2 with --quick).")]
    public double? GivenSeconds { get; init; }

    [Flag("warm-up", "Seconds of mixed load before the rows of a warm cluster (default 15, or 5 with --quick).")]
    public double? GivenWarmUp { get; init; }

    [Flag("rounds", "Measurements of each row; the median is reported (default 3, or 1 with --quick).")]
    public int? GivenRounds { get; init; }

    [Flag("restart-mib", "Mebibytes of data in the row restart (default 1024, or 128 with --quick).")]
    public int? GivenRestartMebibytes { get; init; }

    [Flag("kills", "How often the row failover kills the leader (default 50, or 5 with --quick).")]
    public int? GivenKills { get; init; }

    [Flag("folder", "A folder on the disk to measure. The data is written to a new folder in it, which is removed afterwards.")]
    public string Folder { get; init; } = Path.GetTempPath();

    [Flag("bundle", ProgramForm.BundleHelp)]
    public string Bundle { get; init; } = Path.GetDirectoryName(DefaultBinary())!;

    [Flag("store", "The mk-store to measure.")]
    public string Binary { get => field ?? $"{Bundle}/mk-store"; init; }

    [Flag("etcd", "The etcd to compare with, version 3.4 or later: a path, or a name on the PATH.")]
    public string Etcd { get; init; } = "etcd";

    [Flag("only", "Measure only one store: ours or etcd.")]
    public string? Only { get; init; }

    [Flag("ratios", "Write the ratios to this file, for mk bench chart.")]
    public string? Ratios { get; init; }

    [Flag("timeline", "Print how the slowest calls are spread over time.")]
    public bool Timeline { get; init; }

    [Flag("pauses", "Report moments in which the whole machine stands still. Requires root.")]
    public bool Pauses { get; init; }

    public double Seconds => GivenSeconds ?? (Quick ? 2 : 4);

    public double WarmUp => GivenWarmUp ?? (Quick ? 5 : 15);

    public int Rounds => GivenRounds ?? (Quick ? 1 : 3);

    public int RestartMebibytes => GivenRestartMebibytes ?? (Quick ? 128 : 1024);

    public int Kills => GivenKills ?? (Quick ? 5 : 50);

    public bool Includes(string workload) => Workloads.Count == 0 || Workloads.Any(w => Selects(w, workload));

    public string? Validate() => this switch
    {
        { Seconds: not (>= 0.1 and <= MaxSeconds) } => $"--seconds must be between 0.1 and {MaxSeconds}",
        { WarmUp: not (>= 0 and <= MaxSeconds) } => $"--warm-up must be between 0 and {MaxSeconds}",
        { Rounds: < 1 } => "--rounds must be at least 1",
        { RestartMebibytes: < 1 } => "--restart-mib must be at least 1",
        { Kills: < 1 } => "--kills must be at least 1",
        { Folder: "" } => "--folder must not be empty",
        { Ratios: "" } => "--ratios must not be empty",
        { Only: not (null or "ours" or "etcd") } => BenchmarkCommand.Choose("only", [Only], "ours", "etcd"),
        { Only: not null, Ratios: not null } => "--ratios needs both stores, so it cannot be used with --only",
        { Pauses: true } when !Environment.IsPrivilegedProcess => "--pauses takes a real-time priority, which needs root",
        _ => UnknownWorkload() ?? MissingProgram("etcd", Etcd, Only != "ours") ?? MissingProgram("store", Binary, Only != "etcd"),
    };

    private static bool Selects(string word, string workload) =>
        workload == word || workload.StartsWith(word + '-', StringComparison.Ordinal);

    private string? UnknownWorkload() => BenchmarkCommand.Choose(
        "workloads", Workloads.Where(word => !StoreBenchmark.Workloads.Any(w => Selects(word, w))), [.. StoreBenchmark.Workloads]);

    private static string? MissingProgram(string flag, string program, bool isNeeded) =>
        !isNeeded || (program.Contains('/') ? File.Exists(program) : Programs.Find(program) is not null)
            ? null
            : $"--{flag}: \"{program}\" was not found";

    /// <summary>
    /// The store of the bundle that <c>./mk</c> runs; where there is none, the one built in the same configuration as this program.
    /// </summary>
    private static string DefaultBinary()
    {
        var artifacts = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "..", "..", ".."));
        var bundled = Path.Combine(artifacts, "bundle", "mk-store");
        var configuration = Path.GetFileName(Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory));
        return File.Exists(bundled) ? bundled : Path.Combine(artifacts, "bin", "Store", configuration, "mk-store");
    }
}
