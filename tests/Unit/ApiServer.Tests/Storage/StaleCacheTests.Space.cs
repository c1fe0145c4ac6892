using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Protections.Writes;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed partial class StaleCacheTests
{
    [Fact]
    public async Task The_user_who_fills_the_store_can_make_small_changes_and_delete_but_not_grow()
    {
        await FillStoreAsync();

        var refusal = await Assert.ThrowsAsync<StatusException>(async () =>
        {
            for (int i = 0; i < 1000; i++) await CreateAsync($"new-{i}");
        });
        Assert.Contains("the store is short of space", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(403, (await Assert.ThrowsAsync<StatusException>(() => SetAsync("cached", new string('x', 5000)))).Code);
        await SetAsync("cached", new string('x', 500));
        Assert.True((await DeleteAsync("cached")).Gone);
    }

    [Theory]
    [InlineData("pods", "status")]
    [InlineData("events", "")]
    public void A_user_who_writes_in_many_namespaces_leaves_room_for_others_in_them(string resource, string subresource)
    {
        _storage.Space!.Update(new StoreSize(6_000_000, 10_000_000));

        int[] accepted = [.. Enumerable.Range(0, 20).Select(ns => Fill("stolen", $"ns-{ns}"))];

        Assert.Equal([4, 3, 2], accepted[..3]);
        Assert.InRange(accepted.Sum(), 0, 18);
        Assert.Equal(4, Fill("honest", "ns-0"));

        int Fill(string user, string ns) => Enumerable.Range(0, 100).TakeWhile(i => Record.Exception(() => _storage.Space!.CheckGrowth(
            Requests.Context(new InMemoryObjects(), "", resource, subresource: subresource, user: Requests.User(user, "system:nodes")),
            new(Requests.Json($$"""{"metadata":{"namespace":"{{ns}}","name":"{{i}}"},"x":"{{new string('x', 9400)}}"}""")),
            new(Requests.Json("{}")))) is null).Count();
    }

    [Fact]
    public void Growth_counts_until_the_object_is_known_to_be_gone()
    {
        var time = new FakeTimeProvider();
        var ledger = new GrowthLedger(time);
        bool Add(string name, int size) =>
            ledger.TryAdd(new("u", "ns", GrowthKind.General), ("folder", name, size), size, (Room: -1, Minimum: 100));
        Assert.True(Add("kept", 50) && Add("kept", 1) && Add("deleted", 50));

        ledger.Settle((_, _, _) => 0);
        Assert.False(Add("early", 1));
        time.Advance(TimeSpan.FromMinutes(1));
        ledger.Settle((_, _, name) => name == "kept" ? 1000 : 0);

        Assert.False(Add("new", 51));
        Assert.True(Add("new", 50));
    }

    [Theory]
    [InlineData(90_000_000, 90_000_000)]
    [InlineData(10_000_000, 95_000_000)]
    [InlineData(10_000_000, 200_000_000)]
    public async Task Large_writes_wait_while_the_store_is_nearly_full_of_history_or_gaps(long used, long file)
    {
        string large = new('x', 100_000);
        foreach (KindCache cache in _storage.Caches.All) await cache.EnsureLoadedAsync(default);
        _storage.Space!.Update(new StoreSize(used, 100_000_000, FileSize: file));
        Assert.Equal(429, (await Assert.ThrowsAsync<StatusException>(() => SetAsync("cached", large))).Code);
        await CreateAsync("small");

        _storage.Space!.Update(new StoreSize(80_000_000, 100_000_000));
        await SetAsync("cached", large);
    }

    [Fact]
    public async Task Nothing_is_refused_if_the_quota_is_unknown()
    {
        _storage.Space!.Update(new StoreSize(3_000_000_000, 0));
        Assert.Equal("long", Value(await SetAsync("cached", "long")));
    }

    [Theory]
    [InlineData(10_000_000, 403, 429)]
    [InlineData(100_000_000, 200, 200)]
    public async Task An_unloaded_cache_keeps_its_last_known_size(long quota, int loaded, int unloaded)
    {
        var size = new StoreSize(quota / 10 * 8, quota);
        _storage.Space!.Update(size);
        Assert.Equal(429, Write(Requests.User("ann"), "pods", "p", 100_000));
        await FillStoreAsync();
        _storage.Space!.Update(size);
        Assert.Equal(loaded, Write(Requests.User("ann"), "pods", "p", 100_000));

        Cache.Invalidate(200);
        _storage.Space!.Update(size);
        Assert.Equal(unloaded, Write(Requests.User("ann"), "pods", "p", 100_000));
    }

    [Theory]
    [InlineData("system:kube-scheduler", "", false, 200)]
    [InlineData("system:serviceaccount:kube-system:job-controller", "system:serviceaccounts:kube-system", false, 200)]
    [InlineData("system:serviceaccount:kube-system:add-on", "system:serviceaccounts:kube-system", true, 429)]
    [InlineData("system:kube-proxy", "", false, 429)]
    [InlineData("system:node:a", "system:nodes", false, 429)]
    public void Only_small_updates_by_the_control_plane_are_exempt(string name, string group, bool isOnNode, int code)
    {
        var extra = new Dictionary<string, IReadOnlyList<string>>();
        if (isOnNode) extra["authentication.kubernetes.io/node-name"] = ["a"];
        UserInfo user = Requests.User(name, group) with { Extra = extra };
        _storage.Space!.Update(new StoreSize(8_000_000, 10_000_000));

        Assert.Equal(code, Write(user, "pods", "small", 2000, isUpdate: true));
        Assert.Equal(429, Write(user, "pods", "large", 5000, isUpdate: true));
        Assert.Equal(429, Write(user, "pods", "new", 2000));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Events_do_not_block_other_writes(bool isUpdate)
    {
        _storage.Space!.Update(new StoreSize(8_000_000, 10_000_000));
        Assert.Equal(200, Write(Requests.User("ann"), "events", "a", 1000, isUpdate));
        Assert.Equal(429, Write(Requests.User("ann"), "events", "b", 1000, isUpdate));
        Assert.Equal(200, Write(Requests.User("ann"), "pods", "c", 1000, isUpdate));
    }

    [Fact]
    public void Only_net_growth_is_charged()
    {
        var time = new FakeTimeProvider();
        var ledger = new GrowthLedger(time);
        bool Grow(string name, int growth, int share) =>
            ledger.TryAdd(new("u", "ns", GrowthKind.General), ("folder", name, 1000 + growth), growth, (Room: -1, Minimum: share));
        Assert.True(Grow("a", 100, share: 100));
        Assert.True(Grow("a", 100, share: 10)); // a retry is free, even over the share

        time.Advance(TimeSpan.FromMinutes(1));
        ledger.Settle((_, _, _) => 1030);

        Assert.False(Grow("b", 71, share: 100));
        Assert.True(Grow("b", 70, share: 100));
    }

    /// <summary>Loads all caches, and fills 6 MB of a 10 MB quota.</summary>
    private async Task FillStoreAsync()
    {
        foreach (KindCache cache in _storage.Caches.All) await cache.EnsureLoadedAsync(default);
        string json = $$"""{"metadata":{},"data":{"x":"{{new string('x', 6_000_000)}}"} }""";
        Cache.Receive([Change(Mvccpb.Event.Types.EventType.Put, "large", 100, json)]);
        _storage.Space!.Update(new StoreSize(6_000_000, 10_000_000));
    }

    /// <returns>The status code.</returns>
    private int Write(UserInfo user, string resource, string name, int bytes, bool isUpdate = false)
    {
        Exception? error = Record.Exception(() => _storage.Space!.CheckGrowth(
            Requests.Context(new InMemoryObjects(), "", resource, user: user),
            new(Requests.Json($$"""{"metadata":{"name":"{{name}}"},"x":"{{new string('x', bytes)}}"}""")),
            isUpdate ? new(Requests.Json("{}")) : null));
        return error is null ? 200 : Assert.IsType<StatusException>(error).Code;
    }
}
