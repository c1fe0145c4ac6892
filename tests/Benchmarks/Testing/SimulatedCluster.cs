using System.Diagnostics;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Kinds.Simulated;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Benchmarks.Testing;

/// <summary>Runs commands for a cluster of <c>mk up --simulated</c> in a folder of its own, and wipes it at the end.</summary>
/// <param name="mk">The path of the program.</param>
internal sealed class SimulatedCluster(string mk, string folder) : IAsyncDisposable
{
    private readonly ClusterPaths _paths = new(Directory.CreateDirectory(folder).FullName);

    public LocalCluster Open() => new KindTable(LocalKind.Definition, SimulatedKind.Definition).Open(_paths, TimeProvider.System);

    public Task<double> MkAsync(string arguments) => RunAsync(mk, arguments, Scratch.Interrupted);

    /// <summary>Returns the seconds that the command took. The user's own kubeconfig and kubectl's cache stay as they are.</summary>
    public async Task<double> RunAsync(string program, string arguments, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var clock = Stopwatch.StartNew();
        (await Tool.RunAsync(program, arguments.Split(' '),
            environment: [("MK_STATE", _paths.Root), ("KUBECONFIG", _paths.AdminKubeconfig), ("KUBECACHEDIR", $"{_paths.Root}-cache")],
            cancellationToken: cancellationToken)).Require();
        return clock.Elapsed.TotalSeconds;
    }

    public async ValueTask DisposeAsync()
    {
        if (File.Exists(_paths.SpecFile)) await RunAsync(mk, "down --wipe", CancellationToken.None);
    }
}
