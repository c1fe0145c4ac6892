using System.Text;
using MiniKube.ApiServer.Tests.Storage;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Tuning;

namespace MiniKube.ApiServer.Tests.Tuning;

public sealed class PackedObjectsTests
{
    private readonly PackedObjects _objects = new();

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(256)]
    public void Any_text_is_restored_with_any_sample(int symbols)
    {
        var random = new Random(symbols);
        foreach (int length in Enumerable.Range(0, 400).Append(TextCompressor.MaxBytes))
        {
            byte[] sample = Bytes(length);
            byte[] edited = [.. sample.Select(b => random.Next(20) == 0 ? (byte)~b : b).Where(_ => random.Next(50) > 0)];
            foreach (byte[] text in (byte[][])[sample, edited, Bytes(random.Next(400)), Bytes(TextCompressor.MaxBytes)])
                Assert.Equal(text, TextCompressor.Expand(sample, new TextCompressor(sample).Compress(text)));
        }

        byte[] Bytes(int length) => [.. Enumerable.Range(0, length).Select(_ => (byte)random.Next(symbols))];
    }

    [Fact]
    public void A_replica_takes_a_tenth_of_its_size()
    {
        var (sample, replica) = (Pod(1).Json, Pod(20_000).Json);
        Assert.InRange(new TextCompressor(sample).Compress(replica).Length, 1, replica.Length / 10);
    }

    [Fact]
    public void Readers_see_no_difference_however_the_sample_changes()
    {
        StoredObject[] whole = [.. Enumerable.Range(1, 300).Select(n => Pod(n, template: n / 100))];
        StoredObject[] kept = [.. whole.Select(o => _objects.Pack(o, [], null, PackedObjects.ManyObjects))];

        Assert.Equal([1, 100, 200, 300], kept.Where(whole.Contains).Select(o => o.ResourceVersion));
        Assert.Equal(whole.Select(Describe), kept.Select(Describe));
        Assert.Equal(Describe(ObjectCodec.AtRevision(whole[5], 1000)), Describe(ObjectCodec.AtRevision(kept[5], 1000)));

        static object[] Describe(StoredObject o) =>
            [o.Key, o.Namespace, o.Name, o.Uid, o.ResourceVersion, o.Size, o.JsonLength, o.WeightedSize, o.Labels, o.Fields, o.Json];
    }

    [Theory]
    [InlineData(PackedObjects.ManyObjects - 1, 40)]
    [InlineData(PackedObjects.ManyObjects, 400)]
    public void Small_caches_and_large_objects_stay_as_they_are(int objects, int variables) => Assert.All(
        Enumerable.Range(1, 3).Select(n => Pod(n, variables: variables)), pod => Assert.Same(pod, _objects.Pack(pod, [], null, objects)));

    /// <param name="template">Pods of different templates have little in common.</param>
    private static StoredObject Pod(int number, int template = 0, int variables = 40)
    {
        var random = new Random(template);
        var env = Enumerable.Range(0, variables).Select(i => $$"""{"name":"V{{i}}","value":"{{random.GetHexString(60)}}"}""");
        return ObjectCodec.Decode(StoredObjects.Pods, $"shop/web-{number}", Encoding.UTF8.GetBytes($$$"""
            {"apiVersion":"v1","kind":"Pod","metadata":{"name":"web-{{{number}}}","namespace":"shop","uid":"{{{Guid.NewGuid()}}}",
            "labels":{"app":"web"}},"spec":{"nodeName":"node-{{{number % 7}}}","containers":[{"env":[{{{string.Join(',', env)}}}]}]}}
            """), number);
    }
}
