using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Addons.Dns.Records;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Dns.Tests;

public sealed class BoundedCacheTests
{
    private readonly BoundedCache<Service> _cache = new(6, _ => 1, (_, _) => { }, NullLogger.Instance);

    private string Keys => string.Join(' ', _cache.Objects.List().Select(s => s.Key).Order());

    [Fact]
    public void A_list_holds_only_the_share_of_each_namespace()
    {
        Assert.Equal(3, List("a/1", "a/2", "a/3", "a/4", "b/1").Count(i => i.Value is not null));
        Assert.Equal("a/1 a/2 b/1", Keys);
        List("a/0", "a/2", "b/1");
        Assert.Equal("a/2 b/1", Keys);
    }

    [Theory]
    [InlineData(false, "a/2 a/3")]
    [InlineData(true, "a/2")]
    public async Task What_was_left_out_is_added_when_there_is_room(bool isDeletedMeanwhile, string keys)
    {
        List("a/1", "a/2", "a/3");
        _cache.Apply(new(WatchEventType.Deleted, Item("a/1")));

        await _cache.RefillAsync((_, listed) =>
        {
            if (isDeletedMeanwhile) _cache.Apply(new(WatchEventType.Deleted, Item("a/3")));
            listed(Item("a/3"));
            return Task.CompletedTask;
        });

        Assert.Equal(keys, Keys);
    }

    private static Received<Service> Item(string key) =>
        new() { Value = new() { Metadata = new() { Namespace = key[..1], Name = key[2..], ResourceVersion = "1" } } };

    private List<Received<Service>> List(params string[] keys)
    {
        var items = keys.Select(Item).ToList();
        items.ForEach(_cache.Listed);
        _cache.Replace(items, []);
        return items;
    }
}
