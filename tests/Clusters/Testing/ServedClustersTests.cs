using MiniKube.Testing.Host.Clusters;
using MiniKube.Testing.Host.Serving;

namespace MiniKube.Testing.Tests;

public sealed class ServedClustersTests
{
    [Fact]
    public async Task A_cluster_that_never_becomes_ready_fails_and_leaves_nothing()
    {
        using var folder = HostFolder.Create(Path.GetTempPath());
        await using var clusters = new ServedClusters(folder.Path) { StartLimit = TimeSpan.FromSeconds(1) };
        var settings = new ClusterSettings { Nodes = 0, ApiServerFlags = ["--authorization-mode=AlwaysDeny"] };

        var failure = await Assert.ThrowsAsync<TimeoutException>(() => clusters.StartAsync(settings, CancellationToken.None));

        Assert.StartsWith("The cluster is not ready after 1 s. The end of its log:", failure.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetDirectories(folder.Path));
    }
}
