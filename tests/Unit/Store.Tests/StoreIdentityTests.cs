using MiniKube.ControlPlane.Store;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Store.Tests.Consensus;

namespace MiniKube.Store.Tests;

public sealed class StoreIdentityTests
{
    private const string Three = "a=http://127.0.0.1:1,b=http://127.0.0.1:2,c=http://127.0.0.1:3";

    [Fact]
    public async Task Founders_agree_on_ids_without_communicating()
    {
        var a = await ResolveAsync("a", "http://127.0.0.1:1", Three);
        var b = await ResolveAsync("b", "http://127.0.0.1:2", Three);
        Assert.Equal(a.ClusterId, b.ClusterId);
        Assert.NotEqual(a.Self.Id, b.Self.Id);
        Assert.Equal(a.Founders.Select(f => f.Id), b.Founders.Select(f => f.Id));
        Assert.Contains(a.Founders, f => f.Id == a.Self.Id);
    }

    [Fact]
    public async Task A_different_token_creates_a_different_cluster() => Assert.NotEqual(
        (await ResolveAsync("a", "http://127.0.0.1:1", Three)).ClusterId,
        (await ResolveAsync("a", "http://127.0.0.1:1", Three, token: "other")).ClusterId);

    [Theory]
    [InlineData("d", "http://127.0.0.1:1", Three)]
    [InlineData("a", "http://127.0.0.1:9", Three)]
    [InlineData("a", "http://127.0.0.1:1", "nonsense")]
    [InlineData("a", "http://127.0.0.1:1", "a=nonsense")]
    [InlineData("a", "a.example:2380", "a=a.example:2380")]
    public async Task Contradictory_flags_are_refused(string name, string url, string cluster) =>
        await Assert.ThrowsAsync<ConfigurationException>(() => ResolveAsync(name, url, cluster));

    [Fact]
    public async Task Joining_a_cluster_that_does_not_answer_is_refused() => await Assert.ThrowsAsync<ConfigurationException>(
        () => ResolveAsync("a", "http://127.0.0.1:1", "a=http://127.0.0.1:1,b=http://127.0.0.1:9", state: "existing"));

    [Fact]
    public async Task An_existing_log_determines_the_identity()
    {
        await using var cluster = new TestCluster(1);
        await cluster.StartAllAsync();
        await cluster.StopAsync(1);
        var options = new StoreOptions { DataDir = cluster.FolderOf(1), Name = "renamed", InitialClusterToken = "other" };
        var identity = await StoreIdentity.ResolveAsync(options, CancellationToken.None);
        Assert.Equal(77ul, identity.ClusterId);
        Assert.Equal(1ul, identity.Self.Id);
        Assert.Equal("renamed", identity.Self.Name);
    }

    private static Task<StoreIdentity> ResolveAsync(
        string name, string url, string cluster, string token = "t", string state = "new") => StoreIdentity.ResolveAsync(
        new StoreOptions
        {
            DataDir = "/nowhere",
            Name = name,
            InitialAdvertisePeerUrls = [url],
            InitialCluster = cluster,
            InitialClusterToken = token,
            InitialClusterState = state,
        },
        CancellationToken.None);
}
