using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed partial class StaleCacheTests
{
    [Fact]
    public async Task The_user_who_fills_the_store_can_make_small_changes_and_delete_but_not_grow()
    {
        _storage.Space.Update(new StoreSize(6_000_000, 10_000_000)); // most caches are not loaded, so all of this counts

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
        _storage.Space.Update(new StoreSize(6_000_000, 10_000_000));

        int[] accepted = [.. Enumerable.Range(0, 20).Select(ns => Fill("stolen", $"ns-{ns}"))];

        Assert.Equal([4, 3, 2], accepted[..3]);
        Assert.InRange(accepted.Sum(), 0, 18);
        Assert.Equal(4, Fill("honest", "ns-0"));

        int Fill(string user, string ns) => Enumerable.Range(0, 100).TakeWhile(i => Record.Exception(() => _storage.Space.CheckGrowth(
            Requests.Context(new InMemoryObjects(), "", resource, subresource: subresource, user: Requests.User(user, "system:nodes")),
            new(Requests.Json($$"""{"metadata":{"namespace":"{{ns}}","name":"{{i}}"},"x":"{{new string('x', 9400)}}"}""")),
            new(Requests.Json("{}")))) is null).Count();
    }

    [Fact]
    public void Growth_counts_until_the_object_is_known_to_be_gone()
    {
        var time = new FakeTimeProvider();
        var ledger = new GrowthLedger(time);
        bool Add(string name, int size) => ledger.TryAdd(new("u", "ns", false), ("folder", name, size), size, (Room: -1, Least: 100));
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
        _storage.Space.Update(new StoreSize(used, 100_000_000, FileSize: file));
        Assert.Equal(429, (await Assert.ThrowsAsync<StatusException>(() => SetAsync("cached", large))).Code);
        await CreateAsync("small");

        _storage.Space.Update(new StoreSize(80_000_000, 100_000_000));
        await SetAsync("cached", large);
    }

    [Fact]
    public async Task Nothing_is_refused_if_the_quota_is_unknown()
    {
        _storage.Space.Update(new StoreSize(3_000_000_000, 0));
        Assert.Equal("long", Value(await SetAsync("cached", "long")));
    }
}
