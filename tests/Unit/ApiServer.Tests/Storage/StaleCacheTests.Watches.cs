using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.AspNetCore.Http;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Selectors;
using Mvccpb;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed partial class StaleCacheTests
{
    private static ObjectFilter AllConfigMaps => new(StoredObjects.ConfigMaps, "", Selector.Everything, FieldSelector.Everything);

    [Fact]
    public void No_watch_starts_on_a_resource_that_has_been_replaced()
    {
        long revision = Cache.Snapshot().Revision;
        _storage.Served.Change([StoredObjects.ConfigMaps], [StoredObjects.ConfigMaps with { Warning = "new" }]);

        Assert.Equal(503, Assert.Throws<StatusException>(() => Cache.Watch(revision, AllConfigMaps, false, out _)).Code);
        Assert.Equal(503, Assert.Throws<StatusException>(() => Cache.WatchFromNow(AllConfigMaps, false, out _)).Code);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_client_resumes_before_a_revision_until_it_has_all_of_its_deletions(bool isResumed)
    {
        Cache.Receive([Change(Event.Types.EventType.Put, "x", 90, """{"metadata":{"namespace":"default","name":"x"} }""")]);
        using CacheWatcher live = Cache.WatchFromNow(AllConfigMaps, false, out _);
        Cache.Receive([Change(Event.Types.EventType.Delete, "cached", 100, ""), Change(Event.Types.EventType.Delete, "x", 100, "")]);
        using CacheWatcher resumed = Cache.Watch(99, AllConfigMaps, false, out IReadOnlyList<WatchItem> missed);
        using var sent = new MemoryStream();
        var request = new ApiRequest(new DefaultHttpContext { Response = { Body = sent } }, default,
            Requests.Context(new InMemoryObjects(), "", "configmaps", "watch"), []);
        var output = new WatchStream(request, request.Format(forms: true));

        foreach (WatchItem item in isResumed ? missed : [])
            await output.WriteAsync(item);
        await (isResumed ? output.FlushAsync().AsTask() : output.SendQueuedAsync(live, () => false));

        string[] lines = Encoding.UTF8.GetString(sent.ToArray()).TrimEnd().Split('\n');
        Assert.Equal(["99", "100"], lines.Select(line => Version(Requests.Json(line)["object"]!.AsObject())));
    }

    [Fact]
    public void A_resource_that_is_replaced_again_and_again_keeps_one_retired_copy()
    {
        var (first, second) = (StoredObjects.ConfigMaps with { Warning = "1" }, StoredObjects.ConfigMaps with { Warning = "2" });
        _storage.Caches.ShortestRetirement = TimeSpan.Zero;
        _storage.Served.Change([StoredObjects.ConfigMaps], [first]);
        Assert.True(Cache.IsLoaded);
        _storage.Served.Change([first], [second]);
        Assert.False(Cache.IsLoaded);
    }

    [Fact]
    public async Task A_watch_does_not_keep_the_objects_that_it_began_with()
    {
        using var hangUp = new CancellationTokenSource();
        var sent = new Pipe();
        var http = new DefaultHttpContext { RequestAborted = hangUp.Token, Response = { Body = sent.Writer.AsStream() } };
        var request = new ApiRequest(http, default, Requests.Context(new InMemoryObjects(), "", "configmaps", "watch"), []);
        WeakReference first = Replace(revision: 100);

        Task watching = new WatchVerb(_storage.Caches, TimeProvider.System, new ServerLifetime(), new SlowReaders(TimeProvider.System))
            .HandleAsync(request, new ListQuery { Watch = true, ResourceVersion = "0", FieldSelector = "metadata.name=cached" });
        await sent.Reader.ReadAsync();
        for (int revision = 101; revision < 112; revision++) // more than the cache remembers
            Replace(revision);
        Cache.TrimWindow();
        Cache.TrimWindow(); // now the changes are no longer recent
        GC.Collect();

        Assert.False(first.IsAlive);
        await hangUp.CancelAsync();
        await watching;
    }

    [Fact]
    public void An_object_that_is_overwritten_with_an_invalid_value_is_no_longer_served()
    {
        Cache.Receive([Change(Event.Types.EventType.Put, "cached", 100, "{")]);

        Assert.Null(Cache.Snapshot().Find("default", "cached"));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference Replace(long revision)
    {
        string json = $$"""{"metadata":{"namespace":"default","name":"large"},"data":{"x":"{{new string('x', 1 << 20)}}"} }""";
        Cache.Receive([Change(Event.Types.EventType.Put, "large", revision, json)]);
        return new WeakReference(Cache.Snapshot().Find("default", "large"));
    }
}
