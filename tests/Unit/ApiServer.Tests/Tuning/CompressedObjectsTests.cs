using System.Text;
using MiniKube.ApiServer.Tests.Storage;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Tuning;

namespace MiniKube.ApiServer.Tests.Tuning;

public sealed class CompressedObjectsTests
{
    private readonly CompressedObjects _objects = new(Decode);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(256)]
    public void Any_bytes_are_restored(int symbols)
    {
        var random = new Random(symbols);
        foreach (int length in Enumerable.Range(0, 300).Append(EventCompression.MaxBytes))
        {
            byte[] text = [.. Enumerable.Range(0, length).Select(_ => (byte)random.Next(symbols))];
            Assert.Equal(text, EventCompression.Expand(EventCompression.Compress(text)));
        }
    }

    [Fact]
    public void Only_the_objects_that_were_read_last_stay_decoded()
    {
        StoredObject[] all = [.. Enumerable.Range(0, CompressedObjects.MaxExpanded + 5).Select(i => Compress($"{i}"))];
        byte[][] read = [.. all.Select(o => o.Json)];

        Assert.Equal(all[..5], all.Where(o => o is CompressedObject { Expanded: null }));
        Assert.Equal(read[0], all[0].Json);
    }

    [Fact]
    public void A_large_object_is_not_compressed() => Assert.True(Compress(new string('x', EventCompression.MaxBytes)).IsDecoded);

    [Fact]
    public void An_outdated_twin_is_not_used() => Assert.Equal(Compress("new").Json, Compress("new", twin: Compress("old")).Json);

    private static StoredObject Decode(string key, byte[] value, long revision) =>
        ObjectCodec.Decode(StoredObjects.ConfigMaps, key, value, revision);

    private StoredObject Compress(string message, StoredObject? twin = null)
    {
        byte[] value = Encoding.UTF8.GetBytes($$"""{"metadata":{"name":"a"},"message":"{{message}}"}""");
        return _objects.Compress(Decode("default/a", value, 1), value, twin);
    }
}
