namespace MiniKube.Testing.Tests;

/// <summary>Starts clusters whose waits outlast a busy machine.</summary>
internal static class Clusters
{
    public static TestClusterOptions Whole { get; } = new() { WaitTimeout = TimeSpan.FromMinutes(3) };

    /// <summary>Only a store and an API server, which costs the least.</summary>
    public static TestClusterOptions Bare { get; } = Whole with { Nodes = 0, Scheduler = false, Controllers = [] };

    public static Task<TestCluster> StartAsync() => TestCluster.StartAsync(Whole);

    public static Task<TestCluster> StartBareAsync() => TestCluster.StartAsync(Bare);
}

/// <summary>A bare cluster for all tests of a class, which must use different names.</summary>
public sealed class BareCluster : IAsyncLifetime
{
    public TestCluster Cluster { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Cluster = await Clusters.StartBareAsync();

    public async ValueTask DisposeAsync() => await Cluster.DisposeAsync();
}
