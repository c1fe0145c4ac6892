using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Benchmarks.Testing;

/// <summary>The options of <c>mk bench testing</c>.</summary>
internal sealed record TestingBenchmarkOptions : IBenchmarkOptions
{
    private static readonly string[] AllParts = ["first", "further", "search", "explore", "rehearse", "large"];

    [Flag("only", "What to measure.")]
    public IReadOnlyList<string> Parts { get; init; } = AllParts;

    [Flag("rounds", "How often the part first is measured. The median counts.")]
    public int Rounds { get; init; } = 5;

    [Flag("explore", "What follows `mk explore` in the part explore, as one line for a shell.")]
    public string Explore { get; init; } = ExploreMeasurement.Example;

    [Flag("nodes", "The number of nodes in the part large.")]
    public int Nodes { get; init; } = 5000;

    [Flag("idle-seconds", "How long the part large measures the CPU usage of the idle host.")]
    public int IdleSeconds { get; init; } = 60;

    [Flag("peer", "The path of a kube-apiserver to compare the part first with. It runs on etcd.")]
    public string Peer { get; init; } = "";

    [Flag("etcd", "The path of the etcd for --peer. By default it is looked for on the PATH.")]
    public string? Etcd { get; init; }

    [Flag("earlier", "The path of the mk of an earlier release, to compare the part rehearse with.")]
    public string Earlier { get; init; } = "";

    [Flag("dump", "A dump that the part rehearse measures too, such as a saved copy of a real cluster.")]
    public string Dump { get; init; } = "";

    [Flag("bundle", ProgramForm.BundleHelp)]
    public string Bundle { get; init; } = ProgramForm.DefaultBundle;

    [Flag("host", "The path of mk-testing-host. The parts from explore on run the mk in the same folder.")]
    public string Host { get => field ?? $"{Bundle}/mk-testing-host"; init; }

    public string? Validate() => this switch
    {
        { Parts.Count: 0 } => "--only must not be empty",
        { Rounds: < 1 } => "--rounds must be at least 1",
        { Nodes: < 1 or > 10_000 } => "--nodes must be between 1 and 10000",
        { IdleSeconds: < 1 or > 86_400 } => "--idle-seconds must be between 1 and 86400",
        { Host: "" } => "--host must not be empty",
        _ => BenchmarkCommand.Choose("only", Parts, AllParts),
    };
}
