using Google.Protobuf;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.ControlPlane.ApiServer.Tuning;
using MiniKube.Machinery.Api.Selectors;
using Mvccpb;

namespace MiniKube.ApiServer.Tests.Storage;

/// <summary>What the caches do for large clusters must not change what clients see.</summary>
public sealed partial class StaleCacheTests
{
    private const string StartedEvent = """
        {"apiVersion":"v1","kind":"Event","metadata":{"name":"web-5d8f7c9b64-x2k7q.18f6a3c1b27d4e905","namespace":"shop",
        "uid":"82225b64-2af4-4a87-b43c-24a17969e5d5","creationTimestamp":"2026-12-29T15:17:07Z","managedFields":[{"manager":"kubelet",
        "operation":"Update","apiVersion":"v1","time":"2026-12-29T15:17:07Z","fieldsType":"FieldsV1","fieldsV1":{"f:count":{},
        "f:firstTimestamp":{},"f:involvedObject":{},"f:lastTimestamp":{},"f:message":{},"f:reason":{},"f:reportingComponent":{},
        "f:reportingInstance":{},"f:source":{"f:component":{},"f:host":{}},"f:type":{}}}]},"involvedObject":{"kind":"Pod",
        "namespace":"shop","name":"web-5d8f7c9b64-x2k7q","uid":"0c1e7a52-93bd-4f60-8d17-5be2c4a09f38","apiVersion":"v1",
        "resourceVersion":"358","fieldPath":"spec.containers{web}"},"reason":"Started","message":"Container started",
        "source":{"component":"kubelet","host":"node-1"},"firstTimestamp":"2026-12-29T15:17:07Z","lastTimestamp":"2026-12-29T15:17:07Z",
        "count":1,"type":"Normal","reportingComponent":"kubelet","reportingInstance":"node-1"}
        """;

    [Fact]
    public async Task An_event_is_kept_once_and_compressed_for_both_groups()
    {
        KindCache[] caches = [await LoadedAsync("", "events"), await LoadedAsync("events.k8s.io", "events")];
        ByteString value = Feed(caches[0], "shop/e", 999, StartedEvent.ReplaceLineEndings(""));

        byte[] shared = Assert.Single(caches.Select(c => ((CompressedObject)c.Peek("shop", "e")!).Compressed).Distinct());
        Assert.InRange(shared.Length, 1, value.Length * 0.4);
        foreach (KindCache cache in caches)
        {
            var (kept, whole) = (cache.Peek("shop", "e")!, ObjectCodec.Decode(cache.Resource, "shop/e", value.Span, 999));
            StoredObject deleted = ObjectCodec.AtRevision(kept, 1000);
            Assert.Null(((CompressedObject)kept).Expanded);
            Assert.Equal(Describe(whole), Describe(kept));
            Assert.Equal(Describe(ObjectCodec.AtRevision(whole, 1000)), Describe(deleted));
        }

        static object[] Describe(StoredObject o) => [o.Key, o.Namespace, o.Name, o.ResourceVersion, o.Size, o.JsonLength, o.Fields, o.Json];
    }

    [Theory]
    [InlineData("", "type=Normal,involvedObject.name=p7,metadata.namespace=shop,source=kubelet")]
    [InlineData("events.k8s.io", "reason!=Killing,regarding.name=p7")]
    public async Task An_event_is_selected_without_decoding_most_others(string group, string selector)
    {
        KindCache cache = await LoadedAsync(group, "events");
        for (int i = 0; i < 200; i++)
            Feed(cache, $"shop/e{i}", 100 + i, StartedEvent.Replace("web-5d8f7c9b64-x2k7q", $"p{i}", StringComparison.Ordinal));
        var filter = new ObjectFilter(cache.Resource, "", Selector.Everything, FieldSelector.Parse(selector));

        Assert.Equal("e7", Assert.Single(filter.Select(cache.Objects!)).Name);
        Assert.True(filter.Matches(ObjectCodec.AtRevision(cache.Peek("shop", "e7")!, 1000)));
        Assert.InRange(cache.Objects!.Range().Count(o => o is CompressedObject { Expanded: not null }), 1, 50);
    }

    [Fact]
    public async Task The_index_by_node_gives_the_same_pages_as_a_scan_at_every_revision()
    {
        KindCache pods = await LoadedAsync("", "pods");
        string[] nodes = ["", "a", "b"];
        var (random, states) = (new Random(1), new Dictionary<long, SortedObjects>());
        for (long revision = 100; revision < 200; revision++)
        {
            string pod = $$"""{"metadata":{},"spec":{"nodeName":"{{nodes[random.Next(3)]}}"} }""";
            Feed(pods, $"ns{random.Next(2)}/p{random.Next(8)}", revision, random.Next(4) == 0 ? "" : pod);
            states[revision] = SortedObjects.From([.. pods.Objects!.Range()]);
        }
        string[] selectors = ["spec.nodeName=a", "spec.nodeName=", "spec.nodeName!=a", "spec.nodeName=c", "status.phase=,spec.host=b"];

        foreach (var (revision, plain) in states)
        {
            SortedObjects indexed = (await pods.AtAsync(revision, "", "", 0, default)).Items;
            Assert.Same(indexed, (await pods.AtAsync(revision, "", "ns1/", 0, default)).Items);
            Assert.Equal(plain.Range().Where(o => o.Fields[0] == "a"), indexed.Narrow(0, "a").Range());
            Assert.Equal(indexed.Narrow(0, "a").Range(), plain.IndexedBy(0).Narrow(0, "a").Range());
            foreach (var (ns, selector) in selectors.SelectMany(s => new[] { ("", s), ("ns1", s) }))
            {
                var filter = new ObjectFilter(pods.Resource, ns, Selector.Everything, FieldSelector.Parse(selector));
                Assert.Equal(Pages(filter, plain, null), Pages(filter, indexed, null));
            }
        }

        static string Pages(ObjectFilter filter, SortedObjects items, string? from)
        {
            var page = ListPage.Cut(filter, items, from, 1, limit: 2);
            return $"{string.Join(' ', page.Items)} {page.Remaining} {page.Continue} "
                + (page.Continue is null ? "" : Pages(filter, items, ContinueToken.Decode(page.Continue).Start));
        }
    }

    private async Task<KindCache> LoadedAsync(string group, string resource)
    {
        KindCache cache = _storage.Caches.For(_storage.Caches.Find(group, resource)!);
        await _storage.Caches.LoadAsync(cache, default);
        return cache;
    }

    /// <param name="value">Empty for a deletion.</param>
    private ByteString Feed(KindCache cache, string key, long revision, string value)
    {
        var kv = new KeyValue
        {
            Key = ByteString.CopyFromUtf8(cache.Folder + key),
            Value = ByteString.CopyFromUtf8(value),
            ModRevision = revision,
        };
        var type = value.Length == 0 ? Event.Types.EventType.Delete : Event.Types.EventType.Put;
        _storage.Caches.Feed.OnChange([new Event { Type = type, Kv = kv }]);
        return kv.Value;
    }
}
