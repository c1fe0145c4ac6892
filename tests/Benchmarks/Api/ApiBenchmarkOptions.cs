using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Benchmarks.Api;

/// <summary>The options of <c>mk bench apiserver</c>.</summary>
internal sealed record ApiBenchmarkOptions : IBenchmarkOptions
{
    private const double MaxSeconds = 3600;

    private static readonly string[] AllStores = ["etcd", "mk-store"];

    private static readonly string[] AllRows =
    [
        "ready", "cold", "cold-json", "first-list", "table", "list-protobuf", "list-gzip", "get", "list", "selector", "pages", "patch",
        "watch", "watch-protobuf", "create", "crds",
    ];

    [Flag("bundle", ProgramForm.BundleHelp)]
    public string Bundle { get; init; } = ProgramForm.DefaultBundle;

    [Flag("rows", "What to measure.")]
    public IReadOnlyList<string> Rows { get; init; } = AllRows;

    [Flag("stores", "The stores that our API server is measured on.")]
    public IReadOnlyList<string> Stores { get; init; } = AllStores;

    [Flag("apiserver", "The paths of one or more builds of mk-apiserver.")]
    public IReadOnlyList<string> Ours { get => field ?? [$"{Bundle}/mk-apiserver"]; init; }

    [Flag("store", "The path of mk-store.")]
    public string Store { get => field ?? $"{Bundle}/mk-store"; init; }

    [Flag("tracing", "Also measure each build on mk-store while both record steps for mk trace.")]
    public bool Tracing { get; init; }

    [Flag("peer", "The path of a kube-apiserver to compare with. It runs on etcd.")]
    public string Peer { get; init; } = "";

    [Flag("etcd", "The path of etcd.")]
    public string Etcd { get; init; } = "etcd";

    [Flag("warm-up", "How many seconds each rate of a warm server runs before it is measured.")]
    public double WarmUpSeconds { get; init; } = 4;

    [Flag("seconds", "The length of a round.")]
    public double Seconds { get; init; } = 1.5;

    [Flag("rounds", "How often each row is measured. The median counts.")]
    public int Rounds { get; init; } = 3;

    [Flag("ratios", "A file to write the ratios to, for mk bench chart. Requires --peer.")]
    public string Ratios { get; init; } = "";

    /// <summary>The temporary folder of the run.</summary>
    public string Folder { get; init; } = "";

    public bool HasAny(params string[] rows) => rows.Any(Rows.Contains);

    public string? Validate() => BenchmarkCommand.Choose("rows", Rows, AllRows) ?? BenchmarkCommand.Choose("stores", Stores, AllStores)
        ?? this switch
        {
            { Rows.Count: 0 } => "--rows must not be empty",
            { Stores.Count: 0 } => "--stores must not be empty",
            { Ours.Count: 0 } => "--apiserver must not be empty",
            { Tracing: true } when !Stores.Contains("mk-store") => "--tracing requires mk-store in --stores",
            { Rounds: < 1 } => "--rounds must be at least 1",
            { Seconds: not (> 0 and <= MaxSeconds) } => $"--seconds must be greater than 0 and at most {MaxSeconds}",
            { WarmUpSeconds: not (>= 0 and <= MaxSeconds) } => $"--warm-up must be between 0 and {MaxSeconds}",
            { Ratios: not "", Peer: "" } => "--ratios requires --peer",
            _ => null,
        };
}
