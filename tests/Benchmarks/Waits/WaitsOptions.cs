using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Benchmarks.Waits;

/// <summary>The options of <c>mk bench waits</c>.</summary>
internal sealed record WaitsOptions : IBenchmarkOptions
{
    private static readonly string[] AllParts = ["cluster", "test-cluster", "machines"];

    [Flag("builds", "The builds to compare, each a .deb or a folder of our programs, with an optional title: 0.3.0=old.deb.")]
    public IReadOnlyList<string> Builds { get; init; } = [ProgramForm.DefaultBundle];

    [Flag("only", "What to measure. The parts cluster and machines need root.")]
    public IReadOnlyList<string> Parts { get; init; } = AllParts;

    [Flag("sizes", "The sizes of the clusters, in nodes of `mk up`. The numbers of objects and simulated nodes grow with them.")]
    public IReadOnlyList<string> Sizes { get; init; } = ["3", "30"];

    [Flag("rounds", "How often each wait is measured. The median counts.")]
    public int Rounds { get; init; } = 3;

    [Flag("peer", "The path of a kube-apiserver to compare the part test-cluster with. It runs on etcd.")]
    public string Peer { get; init; } = "";

    [Flag("etcd", "The path of the etcd for --peer.")]
    public string Etcd { get; init; } = "etcd";

    [Flag("kubectl", "The path of kubectl.")]
    public string Kubectl { get; init; } = "kubectl";

    [Flag("commits", "Also time the first build of these commits, each in a new clone.")]
    public IReadOnlyList<string> Commits { get; init; } = [];

    [Flag("test", "With --commits: also time `./mk test` in these clones. It needs root.")]
    public bool RunsTests { get; init; }

    public bool NeedsRoot => RunsTests || Parts.Any(part => part is "cluster" or "machines");

    public string? Validate() => this switch
    {
        { Builds.Count: 0 } => "--builds must not be empty",
        { Sizes.Count: 0 } => "--sizes must not be empty",
        { Parts.Count: 0, Commits.Count: 0 } => "--only must not be empty without --commits",
        { Rounds: < 1 } => "--rounds must be at least 1",
        { RunsTests: true, Commits.Count: 0 } => "--test requires --commits",
        _ when !Sizes.All(IsSize) => $"--sizes must be numbers between 1 and {ClusterSpec.MaxNodes}",
        _ => BenchmarkCommand.Choose("only", Parts, AllParts),
    };

    private static bool IsSize(string text) => int.TryParse(text, provider: null, out var size) && size is >= 1 and <= ClusterSpec.MaxNodes;
}
