using System.Globalization;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>Settings of the .NET runtime that keep some twenty processes small and quiet on one machine. The file tuning.md of the
/// benchmarks has the measurements behind them.</summary>
internal static class DotnetSettings
{
    /// <summary>For the processes whose work grows with the cluster: store, API server, scheduler and controller manager. Methods that are
    /// called often are compiled again, with all optimizations.</summary>
    public static IReadOnlyDictionary<string, string> Server { get; } = Settings(newObjects: 2 << 20, recompiles: true);

    /// <summary>As <see cref="Server"/>, but the old heap is collected when it has grown by an eighth instead of by half. Most of it is
    /// cached objects, which are replaced all the time.</summary>
    public static IReadOnlyDictionary<string, string> ControllerManager { get; } =
        new Dictionary<string, string>(Server) { ["DOTNET_GCConserveMemory"] = "8" };

    /// <summary>For all other processes. Tiered compilation is disabled, so they keep running their precompiled code.</summary>
    public static IReadOnlyDictionary<string, string> Agent { get; } = Settings(newObjects: 1 << 20, recompiles: false);

    /// <param name="newObjects">Bytes allocated between two collections. The default is the size of the last-level cache.</param>
    private static Dictionary<string, string> Settings(int newObjects, bool recompiles) => new()
    {
        // The runtime reads numbers as hexadecimal.
        ["DOTNET_gcServer"] = "0",
        ["DOTNET_gcConcurrent"] = "0",                                  // no background thread of the collector
        ["DOTNET_GCgen0size"] = newObjects.ToString("x", CultureInfo.InvariantCulture),
        ["DOTNET_GCConserveMemory"] = "5",                              // compact when half of the old heap is holes
        ["DOTNET_TieredCompilation"] = recompiles ? "1" : "0",
        ["DOTNET_TieredPGO"] = "0",                                     // no instrumented code: fewer methods are compiled twice
        ["DOTNET_EnableDiagnostics"] = "0",                             // no diagnostics socket and no thread for it
        ["MALLOC_ARENA_MAX"] = "2",                                     // native memory: one pool per processor instead of eight
    };
}
