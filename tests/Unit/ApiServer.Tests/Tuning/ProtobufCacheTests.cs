using System.Buffers.Binary;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ApiServer.Tests.Storage;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.ControlPlane.ApiServer.Tuning;
using MiniKube.Machinery.Api.Protobuf;

namespace MiniKube.ApiServer.Tests.Tuning;

public sealed class ProtobufCacheTests
{
    private static readonly ProtobufForm Form = ProtobufForm.Of(StoredObjects.ConfigMaps.Schema);

    private readonly FakeTimeProvider _time = new();
    private readonly StoredObject[] _objects = [.. Enumerable.Range(1000, 700).Select(i => StoredObjects.ConfigMap("default", $"c{i}", i))];

    private int ItemBytes => Form.Item(_objects[0].Json).Length;

    [Theory]
    [InlineData(0, "")]
    [InlineData(300, "")]
    [InlineData(700, "")]
    [InlineData(700, ";as=PartialObjectMetadataList;g=meta.k8s.io;v=v1")]
    public async Task A_list_has_the_same_bytes_however_much_of_it_is_kept(int room, string form)
    {
        var cache = new ProtobufCache(_time, maxListedBytes: room * ItemBytes);
        byte[] expected = await ListAsync(null, form);

        Assert.Equal(expected, await ListAsync(cache, form));
        Assert.Equal(expected, await ListAsync(cache, form));
        int kept = form.Length == 0 ? room : 0;
        Assert.Equal((kept, kept * ItemBytes), (_objects.Count(o => cache.Find(Form, o) is not null), cache.KeptBytes));
    }

    [Fact]
    public async Task What_nobody_reads_is_dropped_and_can_be_kept_again()
    {
        var cache = new ProtobufCache(_time);
        byte[] expected = await ListAsync(cache);
        byte[] change = cache.ItemOf(Form, StoredObjects.ConfigMap("default", "c"), isListed: false);

        _time.Advance(ProtobufCache.SweepInterval);
        Assert.Equal((_objects.Length * ItemBytes) + change.Length, cache.KeptBytes);
        byte[]? read = cache.Find(Form, _objects[0]);
        _time.Advance(ProtobufCache.SweepInterval);
        Assert.Equal(read!.Length, cache.KeptBytes);
        _time.Advance(ProtobufCache.SweepInterval);
        Assert.Equal(0, cache.KeptBytes);
        Assert.Null(cache.Find(Form, _objects[0]));

        Assert.Equal(expected, await ListAsync(cache));
        Assert.Equal(_objects.Length * ItemBytes, cache.KeptBytes);
        _time.Advance(2 * ProtobufCache.SweepInterval);
        Assert.Equal(0, cache.KeptBytes);
    }

    [Fact]
    public async Task After_a_sweep_only_what_can_be_kept_is_encoded_in_advance()
    {
        var cache = new ProtobufCache(_time, maxListedBytes: 300 * ItemBytes);
        byte[] expected = await ListAsync(cache);
        _time.Advance(2 * ProtobufCache.SweepInterval);

        Assert.Equal(_objects[..300], cache.ToEncode(Form, _objects, out _));
        Assert.Equal(expected, await ListAsync(cache));
    }

    [Fact]
    public void Recent_events_are_encoded_once_even_if_lists_have_no_room()
    {
        var cache = new ProtobufCache(_time, maxListedBytes: 0, maxEventBytes: 2 * ItemBytes);
        byte[][] items = [.. _objects[..3].Select(o => cache.ItemOf(Form, o, isListed: false))];
        cache.ItemOf(Form, _objects[3], isListed: true);

        Assert.Same(items[2], cache.ItemOf(Form, _objects[2], isListed: false));
        Assert.Equal([null, items[1], items[2], null], _objects[..4].Select(o => cache.Find(Form, o)));
    }

    [Fact]
    public void An_item_is_not_used_for_another_form()
    {
        var (cache, other) = (new ProtobufCache(_time), ProtobufForm.PartialMetadata);
        byte[] item = cache.ItemOf(Form, _objects[0], isListed: false);

        Assert.NotSame(item, cache.ItemOf(other, _objects[0], isListed: false));
        Assert.Same(item, cache.Find(Form, _objects[0]));
    }

    /// <summary>The sizes are around those at which a length needs another byte, or an event is written in parts.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(60)]
    [InlineData(16_300)]
    [InlineData(70_000)]
    public async Task Events_of_a_kept_object_have_their_own_type_and_revision(int size)
    {
        StoredObject obj = StoredObjects.ConfigMap("default", "c", 9, $$"""{"a":"{{new string('x', size)}}"}""");
        using var sent = new MemoryStream();
        ApiRequest request = Request(sent, "watch");
        var stream = new WatchStream(request, request.Format(forms: true), cache: new ProtobufCache(_time));

        await stream.WriteAsync(new WatchItem(WatchItemType.Added, obj, 9));
        await stream.WriteAsync(new WatchItem(WatchItemType.Modified, obj, 9));
        await stream.WriteAsync(new WatchItem(WatchItemType.Deleted, obj, 8));
        await stream.FlushAsync();

        Assert.Equal([("ADDED", "9"), ("MODIFIED", "9"), ("DELETED", "8")], Events(sent.ToArray()));
    }

    private static List<(string Type, string Revision)> Events(ReadOnlySpan<byte> stream)
    {
        List<(string, string)> events = [];
        for (int length; !stream.IsEmpty; stream = stream[(sizeof(int) + length)..])
        {
            var frame = new MessageReader(stream.Slice(sizeof(int), length = BinaryPrimitives.ReadInt32BigEndian(stream)));
            frame.Next();
            string type = frame.ReadString();
            frame.Next();
            var extension = new MessageReader(frame.ReadBytes());
            extension.Next();
            var obj = ProtobufBody.Decode(extension.ReadBytes(), StoredObjects.ConfigMaps.Schema);
            Assert.True(frame.IsAtEnd && extension.IsAtEnd);
            events.Add((type, (string)obj["metadata"]!["resourceVersion"]!));
        }
        return events;
    }

    private static ApiRequest Request(Stream sent, string verb, string form = "") => new(
        new DefaultHttpContext { Request = { Headers = { Accept = ProtobufBody.MediaType + form } }, Response = { Body = sent } },
        default, Requests.Context(new InMemoryObjects(), "", "configmaps", verb), []);

    private async Task<byte[]> ListAsync(ProtobufCache? cache, string form = "")
    {
        using var sent = new MemoryStream();
        ApiRequest request = Request(sent, "list", form);
        await ListResponse.WriteAsync(request, request.Format(forms: true), new ListPage(_objects, 5, "next", 3), cache);
        Assert.Equal(request.Http.Response.ContentLength, sent.Length);
        return sent.ToArray();
    }
}
