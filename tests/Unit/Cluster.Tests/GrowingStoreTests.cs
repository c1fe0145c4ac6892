using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cluster.Tests;

public sealed class GrowingStoreTests : IDisposable
{
    private static readonly ClusterSpec Growing = new() { Stores = 3, StoresGrowingFrom = 1 };

    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-growth-").FullName);

    public void Dispose() => StateFolder.Delete(_paths);

    [Fact]
    public void A_store_can_grow_but_not_shrink()
    {
        Starter(Growing).RequireChangeable(new ClusterSpec { Stores = 1 });
        Assert.Contains("cannot be changed from 5 to 3",
            Assert.Throws<ClusterException>(() => Starter(Growing).RequireChangeable(Growing with { Stores = 5 })).Message,
            StringComparison.Ordinal);
        Assert.Throws<ClusterException>(() => Starter(new ClusterSpec()).RequireChangeable(new ClusterSpec { Stores = 1 }));
    }

    [Fact]
    public void All_founders_get_the_token_of_their_cluster()
    {
        var cluster = Cluster(new ClusterSpec { StoreToken = "own" });
        Assert.All((string[])["store-1", "store-2", "store-3"],
            name => Assert.Contains("--initial-cluster-token=own", cluster.Process(name).Spec.Arguments));
    }

    [Fact]
    public void New_members_never_found_a_store_of_their_own()
    {
        var cluster = Cluster(Growing);
        Assert.Contains("--initial-cluster=store-1=https://127.0.0.1:2380", cluster.Process("store-1").Spec.Arguments);
        Assert.Contains("--initial-cluster-state=new", cluster.Process("store-1").Spec.Arguments);
        Assert.Contains("--initial-cluster-state=existing", cluster.Process("store-2").Spec.Arguments);
        Assert.Contains("--initial-cluster-state=existing", cluster.Process("store-3").Spec.Arguments);
    }

    [Fact]
    public void After_an_interruption_only_the_members_without_data_are_held_back()
    {
        Assert.Equal(["store-2", "store-3"], HeldBack(Growing));
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(Path.Combine(_paths.Store(2), "member", "wal")).FullName, "0-0.wal"), "");
        Assert.Equal(["store-3"], HeldBack(Growing));
        Assert.Empty(HeldBack(new ClusterSpec()));
    }

    private IEnumerable<string> HeldBack(ClusterSpec spec)
    {
        var cluster = Cluster(spec);
        return cluster.Processes.Where(p => GrowingStore.HasNotJoined(cluster, p)).Select(p => p.Name);
    }

    private LocalCluster Cluster(ClusterSpec spec) => TestKinds.Cluster(spec, _paths, TimeProvider.System);

    private ClusterStarter Starter(ClusterSpec spec) =>
        new(Cluster(spec), new Progress(TextWriter.Null, TimeProvider.System), TimeProvider.System);
}
