using System.Globalization;

namespace MiniKube.Benchmarks.Api;

/// <summary>The options of <c>mk bench apiserver</c>.</summary>
/// <param name="Ours">One or more builds of our API server.</param>
/// <param name="Peer">A kube-apiserver; null for none.</param>
/// <param name="WarmUp">How long each rate runs before it is measured.</param>
/// <param name="Duration">The length of each round.</param>
/// <param name="Stores">The stores that our API server is measured on.</param>
internal sealed record ApiBenchmarkOptions(
    string Bundle, string[] Ours, string? Peer, TimeSpan WarmUp, TimeSpan Duration, int Rounds, string[] Rows, string[] Stores)
{
    private static readonly string[] AllRows = ["get", "list", "selector", "pages", "patch", "watch", "create", "crds"];
    private static readonly string[] AllStores = ["etcd", "mk-store"];

    /// <exception cref="ArgumentException">A row or a store is unknown.</exception>
    public static ApiBenchmarkOptions Parse(string[] args)
    {
        var values = args.Chunk(2).Where(a => a.Length == 2).ToDictionary(a => a[0], a => a[1]);
        var bundle = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "..", "..", "..", "bundle"));
        return new(bundle, values.GetValueOrDefault("--apiserver", $"{bundle}/mk-apiserver").Split(','), values.GetValueOrDefault("--peer"),
            Seconds("--warm-up", "8"), Seconds("--seconds", "2"),
            int.Parse(values.GetValueOrDefault("--rounds", "5"), CultureInfo.InvariantCulture), Some("--rows", AllRows), Some("--stores", AllStores));

        TimeSpan Seconds(string name, string usual) =>
            TimeSpan.FromSeconds(double.Parse(values.GetValueOrDefault(name, usual), CultureInfo.InvariantCulture));

        string[] Some(string name, string[] all)
        {
            var chosen = values.GetValueOrDefault(name)?.Split(',') ?? all;
            return chosen.All(all.Contains) ? chosen : throw new ArgumentException($"{name} takes some of {string.Join(',', all)}");
        }
    }
}
