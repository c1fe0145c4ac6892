using System.Globalization;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>Settings of the .NET runtime that keep some sixteen processes small on one machine.
/// <para>Of the 90 to 115 MB of a process, 60 to 70 MB are pages of libraries that all processes share, and 15 to 20 MB are types and
/// compiled code. By default the garbage collector first runs when new objects fill the last-level cache (25 MB here), which an idle
/// process reaches within an hour. Methods that were called thirty times are by default compiled again with optimizations: this took two
/// minutes after the start, cost an idle cluster as much as all of its other work, and kept 5 to 10 MB per process for methods that run
/// once a second.</para>
/// <para>Two settings brought no gain: DOTNET_EnableWriteXorExecute=0 only moves the pages of compiled code from shared to private memory,
/// and DOTNET_TieredCompilation=0 makes the start slower.</para></summary>
public static class RuntimeSettings
{
    /// <summary>For the store and the API servers, which serve many requests.</summary>
    public static IReadOnlyDictionary<string, string> Server { get; } = Settings(newObjects: 2 << 20, callsBeforeOptimizing: 1024);

    /// <summary>For all other processes.</summary>
    public static IReadOnlyDictionary<string, string> Agent { get; } = Settings(newObjects: 1 << 20, callsBeforeOptimizing: 4096);

    // The runtime reads these numbers as hexadecimal.
    private static Dictionary<string, string> Settings(int newObjects, int callsBeforeOptimizing) => new()
    {
        ["DOTNET_gcServer"] = "0",
        ["DOTNET_gcConcurrent"] = "0",                                  // no background thread of the collector
        // bytes allocated between two collections
        ["DOTNET_GCgen0size"] = newObjects.ToString("x", CultureInfo.InvariantCulture),
        ["DOTNET_GCConserveMemory"] = "5",                              // compact when half of the old heap is holes
        ["DOTNET_TieredPGO"] = "0",                                     // no instrumented code: fewer methods are compiled twice
        ["DOTNET_TC_CallCountThreshold"] = callsBeforeOptimizing.ToString("x", CultureInfo.InvariantCulture),
        ["DOTNET_EnableDiagnostics"] = "0",                             // no diagnostics socket and no thread for it
        ["MALLOC_ARENA_MAX"] = "2",                                     // native memory: one pool per processor instead of eight
    };
}
