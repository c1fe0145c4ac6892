using System.Globalization;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>Settings of the .NET runtime that keep some twenty processes small and quiet on one machine. The file tuning.md of the
/// benchmarks has the measurements behind them.</summary>
internal static class DotnetSettings
{
    /// <summary>For the processes whose work grows with the cluster.</summary>
    public static IReadOnlyDictionary<string, string> Server { get; } = Settings(newObjects: 2 << 20);

    /// <summary>As <see cref="Server"/>, but the old generation is collected while the process runs. With a large heap, a pause for that
    /// would outlast an election timeout.</summary>
    public static IReadOnlyDictionary<string, string> Store { get; } =
        new Dictionary<string, string>(Server) { ["DOTNET_gcConcurrent"] = "1" };

    /// <summary>For the servers that cache the whole cluster: API server, scheduler and controller manager. The runtime adapts the room
    /// for new objects to the size of the heap and to the load. Only its server collector can do that. On a machine with one processor,
    /// it falls back to the settings of <see cref="Store"/>.</summary>
    public static IReadOnlyDictionary<string, string> ApiServer { get; } = Adapting(mostNewObjects: 128 << 20);

    /// <inheritdoc cref="ApiServer"/>
    public static IReadOnlyDictionary<string, string> Controller { get; } = Adapting(mostNewObjects: 48 << 20);

    /// <summary>For all other processes.</summary>
    public static IReadOnlyDictionary<string, string> Agent { get; } = Settings(newObjects: 1 << 20);

    private static Dictionary<string, string> Adapting(int mostNewObjects) => new(Store)
    {
        ["DOTNET_gcServer"] = "1",
        ["DOTNET_GCDynamicAdaptationMode"] = "1",
        ["DOTNET_GCDTargetTCP"] = "5",                                  // the percentage of time in pauses at which the room grows
        ["DOTNET_GCGen0MaxBudget"] = mostNewObjects.ToString("x", CultureInfo.InvariantCulture),
        ["DOTNET_GCMaxHeapCount"] = "1",                                // several collecting threads spin when processors are scarce
        ["DOTNET_GCNoAffinitize"] = "1",                                // or all processes would collect on the first processor
    };

    /// <param name="newObjects">Bytes allocated between two collections. The default is the size of the last-level cache.</param>
    private static Dictionary<string, string> Settings(int newObjects) => new()
    {
        // The runtime reads numbers as hexadecimal.
        ["DOTNET_gcServer"] = "0",
        ["DOTNET_gcConcurrent"] = "0",                                  // no background thread of the collector
        ["DOTNET_GCgen0size"] = newObjects.ToString("x", CultureInfo.InvariantCulture),
        ["DOTNET_GCConserveMemory"] = "5",                              // compact when half of the old heap is holes
        ["DOTNET_EnableWriteXorExecute"] = "0",                         // compiled code is mapped once, which saves a tenth of a start
        ["DOTNET_TieredPGO"] = "0",                                     // no instrumented code: fewer methods are compiled twice
        ["DOTNET_EnableDiagnostics"] = "0",                             // no diagnostics socket and no thread for it
        ["MALLOC_ARENA_MAX"] = "2",                                     // native memory: one pool per processor instead of eight
    };
}
