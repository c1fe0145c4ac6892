using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Api.Tests;

public sealed class ObjectReaderTests
{
    private static readonly byte[] Json = Encoding.UTF8.GetBytes("""
        {"metadata":{"name":"a","labels":{"app":"web-\u00e4"},"managedFields":[{"manager":"m","fieldsV1":{"f:x":{}}}]},
         "spec":{"nodeName":"node-1","containers":[{"name":"c","image":"web","env":[{"name":"A","value":"b"}],"livenessProbe":{"exec":{"command":["x"]}}}]},"future":{"x":1}}
        """);

    private static readonly ObjectReader Sharing = ObjectReader.Sharing<Pod>(pod => pod);

    [Fact]
    public void What_is_skipped_reads_as_null_and_everything_else_as_always()
    {
        var pod = new ObjectReader(typeof(ManagedFieldsEntry), typeof(EnvVar), typeof(Probe)).Read<Pod>(Json);
        Assert.Null(pod.Metadata!.ManagedFields);
        var container = Assert.Single(pod.Spec!.Containers);
        Assert.Null(container.Env);
        Assert.Null(container.LivenessProbe);
        Assert.Equal(("c", "web", "web-ä"), (container.Name, container.Image, pod.Labels["app"]));
        Assert.True(pod.UnknownFields!.ContainsKey("future"));
    }

    [Fact]
    public void Equal_strings_of_different_objects_share_one_instance()
    {
        var (first, second) = (ObjectReader.Default.Read<Pod>(Json), ObjectReader.Default.Read<Pod>(Json));
        Assert.Same(first.Spec!.NodeName, second.Spec!.NodeName);
        Assert.Same(first.Labels.Keys.Single(), second.Labels.Keys.Single());
        Assert.NotNull(first.Spec.Containers[0].Env);
    }

    [Fact]
    public void A_sharing_reader_reads_the_same_however_similar_the_objects_are()
    {
        string[] containers =
        [
            """{"args":["a","b"]}""", """{"args":["b","a"]}""", """{"args":["a",null]}""", """{"args":[]}""", """{"args":null}""", "null",
            """{"name":"c","future":1}""", """{"name":"c","future":2}""", """{"name":"c"}""",
            """{"resources":{"limits":{"cpu":"1","memory":"2"}}}""", """{"resources":{"limits":{"memory":"2","cpu":"1"}}}""",
            """{"resources":{"limits":{"cpu":"1000m","memory":2}}}""", """{"resources":{"limits":{"cpu":"1","cpu":"2"}}}""",
            """{"livenessProbe":{"tcpSocket":{"port":80}}}""", """{"livenessProbe":{"tcpSocket":{"port":"80"}}}""",
        ];
        var texts = containers.Select(c => Encoding.UTF8.GetBytes($$$"""{"spec":{"containers":[{{{c}}}]}}""")).Append(Json).ToArray();
        var shared = texts.Select(t => Sharing.Read<Pod>(t)).ToArray();
        Assert.Equal(texts.Select(t => ApiJson.Serialize(ObjectReader.Default.Read<Pod>(t))), shared.Select(ApiJson.Serialize));
    }

    [Theory]
    [InlineData("""{"spec":{"containers":{}}}""")]
    [InlineData("""{"spec":{"containers":[1]}}""")]
    [InlineData("""{"spec":{"nodeSelector":[]}}""")]
    [InlineData("""{"spec":{"nodeSelector":{"a":{}}}}""")]
    [InlineData("""{"spec":{"containers":[{"args":[["a"]]}]}}""")]
    public void A_sharing_reader_refuses_values_of_the_wrong_type(string json) =>
        Assert.Throws<JsonException>(() => Sharing.Read<Pod>(Encoding.UTF8.GetBytes(json)));

    [Fact]
    public void Values_are_shared_while_they_are_used_and_are_not_kept_alive()
    {
        var first = Sharing.Read<Pod>(Json);
        var unused = ShareUnusedValue();
        GC.Collect();
        var others = Enumerable.Range(0, 20_000).Select(i => SharedValues.List([i])).ToArray();
        Assert.False(unused.IsAlive);
        Assert.Same(first.Spec!.Containers, Sharing.Read<Pod>(Json).Spec!.Containers);

        // A few values find their bucket full.
        Assert.InRange(others.Count(list => ReferenceEquals(list, SharedValues.List([list[0]]))), 19_000, 20_000);
    }

    [Fact]
    public void A_large_object_shares_its_lists_but_not_all_of_its_strings()
    {
        var args = JsonSerializer.Serialize(Enumerable.Range(0, 9000).Select(i => $"a-rather-long-argument-of-the-container-{i}"));
        var json = Encoding.UTF8.GetBytes($$"""{"args":{{args}}}""");
        var read = Sharing.Read<Container>(json).Args!;
        Assert.NotSame(read[^1], SharedValues.Of(new string(read[^1].AsSpan())));
        Assert.Same(read, Sharing.Read<Container>(json).Args);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference ShareUnusedValue() => new(SharedValues.List([Guid.NewGuid()]));
}
