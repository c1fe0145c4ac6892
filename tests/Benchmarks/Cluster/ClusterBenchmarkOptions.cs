using System.Globalization;

namespace MiniKube.Benchmarks.Cluster;

/// <summary>What to measure of a local cluster, and where.</summary>
/// <param name="Mk">The built <c>mk</c>; the executables of the cluster lie beside it.</param>
/// <param name="State">The state folder; made, and wiped in the end.</param>
/// <param name="Only">Names of measurements (idle, failover, kubelet, pods, scale, services, machines);
/// empty runs all.</param>
/// <param name="IdleSeconds">How long the idle cluster is watched, after a minute in which it comes to rest.</param>
internal sealed record ClusterBenchmarkOptions(string Mk, string State, string[] Only, int IdleSeconds)
{
    public static ClusterBenchmarkOptions Parse(string[] args)
    {
        var values = new Dictionary<string, string>();
        for (var i = 0; i + 1 < args.Length; i += 2) values[args[i].TrimStart('-')] = args[i + 1];
        var bundle = values.GetValueOrDefault("bundle");
        return new ClusterBenchmarkOptions(
            values.GetValueOrDefault("mk", Path.GetFullPath(Path.Combine(bundle ?? $"{Root}/artifacts/bundle", "mk"))),
            values.GetValueOrDefault("state", "/var/lib/mk-bench"),
            values.GetValueOrDefault("only", "").Split(',', StringSplitOptions.RemoveEmptyEntries),
            int.Parse(values.GetValueOrDefault("idle-seconds", "60"), CultureInfo.InvariantCulture))
        { Package = values.GetValueOrDefault("package") ?? bundle };
    }

    /// <summary>The folder of the solution this program was built from.</summary>
    public static string Root { get; } = FindRoot();

    /// <summary>The .deb, or the folder of a bundle, that the machines install. Null builds the .deb.</summary>
    public string? Package { get; init; }

    public bool Wants(string measurement) => Only.Length == 0 || Only.Contains(measurement);

    private static string FindRoot()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "MiniKube.sln"))) folder = folder.Parent;
        return folder?.FullName ?? Environment.CurrentDirectory;
    }
}
