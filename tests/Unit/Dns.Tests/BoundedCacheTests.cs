using Microsoft.Extensions.Logging;
using MiniKube.Addons.Dns.Protections;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Dns.Tests;

/// <summary>The cache holds 6 bytes. The size of an object is the length of its name.</summary>
public sealed class BoundedCacheTests : ILogger
{
    private readonly BoundedCache<Service> _cache;
    private int _warnings;
    private int _lists;

    public BoundedCacheTests() => _cache = new(6, s => s.Name.Length, (_, _) => { }, this);

    private string Keys => string.Join(' ', _cache.Objects.List().Select(s => s.Key).Order());

    [Theory]
    [InlineData("a/111 a/222", "a/111 a/222", 0)]
    [InlineData("a/1 a/222 a/33 k/11", "a/1 a/33 k/11", 1)]
    [InlineData("k/11 a/33 a/222 a/1", "a/1 a/33 k/11", 1)]
    [InlineData("a/333 a/222 a/111 a/000", "a/222 a/333", 1)]
    public void A_full_cache_evicts_the_largest_object_of_the_largest_namespace(string listed, string kept, int warnings)
    {
        var items = List(listed.Split(' '));
        Assert.Equal((kept, warnings), (Keys, _warnings));
        Assert.Equal(kept.Split(' '), items.Where(i => i.Value is not null).Select(i => i.Key).Order());
    }

    [Fact]
    public void An_object_can_grow_after_another_namespace_has_filled_the_cache()
    {
        var cache = new BoundedCache<Service>(6, s => s.ResourceVersion!.Length, (_, _) => { }, this);
        foreach (var item in new[] { Item("v/1"), Item("a/1", "55555"), Item("v/1", "22") })
            cache.Apply(new(WatchEventType.Modified, item));
        Assert.Equal("22", Assert.Single(cache.Objects.List()).ResourceVersion);
    }

    [Theory]
    [InlineData("a/9", "a/11 a/22")]
    [InlineData("a/22", "a/11")]
    public async Task Skipped_objects_return_when_another_namespace_frees_memory(string deletedMeanwhile, string keys)
    {
        List("a/11", "a/22", "b/111");
        await RefillAsync(["a/11", "a/22"]);
        Delete("b/111");
        for (var i = 0; i < 5; i++) await RefillAsync(["a/11", "a/22"], () => Delete(deletedMeanwhile));
        Assert.Equal((keys, 1), (Keys, _lists));
    }

    [Fact]
    public async Task Refills_back_off_while_the_cache_stays_full()
    {
        List("a/1111111", "b/111111");
        for (var i = 0; i < 30; i++)
        {
            Delete("a/2222222");
            await RefillAsync(["a/1111111"]);
        }

        Assert.Equal(4, _lists);
    }

    [Fact]
    public async Task A_refill_does_not_restore_objects_that_a_newer_list_has_removed()
    {
        List("a/111", "a/222", "a/333");
        Delete("a/111");
        await RefillAsync(["a/222", "a/333"], () => List("b/1"));
        Assert.Equal("b/1", Keys);
    }

    [Fact]
    public async Task A_deleted_namespace_is_forgotten()
    {
        _cache.Apply(new(WatchEventType.Added, Item("a/1111111")));
        Delete("a/1111111");
        await RefillAsync([]);
        Assert.Equal(0, _cache.IncompleteNamespaces);
    }

    [Fact]
    public async Task Shutdown_is_not_logged_as_a_failure()
    {
        List("a/1111111");
        var stop = new CancellationToken(canceled: true);
        await Assert.ThrowsAsync<TaskCanceledException>(() => _cache.RefillAsync((_, _) => Task.FromCanceled(stop), stop));
        Assert.Equal(1, _warnings);
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter) => _warnings++;

    private void Delete(string key) => _cache.Apply(new(WatchEventType.Deleted, Item(key)));

    private Task RefillAsync(List<string> keys, Action? meanwhile = null) => _cache.RefillAsync((_, listed) =>
    {
        _lists++;
        meanwhile?.Invoke();
        keys.ForEach(key => listed(Item(key)));
        return Task.CompletedTask;
    }, default);

    private static Received<Service> Item(string key, string version = "1") =>
        new() { Value = new() { Metadata = new() { Namespace = key[..1], Name = key[2..], ResourceVersion = version } } };

    private List<Received<Service>> List(params string[] keys)
    {
        var items = keys.Select(key => Item(key)).ToList();
        items.ForEach(_cache.Listed);
        _cache.Replace(items, []);
        return items;
    }
}
