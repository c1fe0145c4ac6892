using System.Text;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Metrics;

namespace MiniKube.Api.Tests;

/// <summary>This project is built without the generator, like any other program that uses the library.</summary>
public sealed class RecordShapeTests
{
    [Fact]
    public void A_record_of_another_program_is_read_and_written()
    {
        var list = ApiJson.Deserialize<MetricsList<Widget>>("""{"items":[{"x":1,"metadata":{"name":"a"},"parts":{"b":[{"size":2}]}}]}"""u8);
        Assert.Equal("""{"size":7,"parts":{"b":[{"size":2}]},"metadata":{"name":"a"},"x":1}""",
            Encoding.UTF8.GetString(ApiJson.Serialize(Assert.Single(list.Items))));
    }

    [Fact]
    public void A_record_of_another_program_has_a_schema() => Assert.Equal(
        [("size", 3, "How large."), ("parts", 0, null), ("metadata", 0, null)],
        SchemaRegistry.For<Widget>().Fields.Select(field => (field.Name, field.Number, field.Doc)));

    [Theory]
    [InlineData(typeof(MetricsList<NodeMetrics>), typeof(IReadOnlyList<NodeMetrics>))]
    [InlineData(typeof(MetricsList<PodMetrics>), typeof(IReadOnlyList<PodMetrics>))]
    public void A_generic_record_is_generated_for_the_records_of_its_namespace(Type list, Type items)
    {
        var catalog = RecordCatalogAttribute.Of(list.Assembly)!;
        Assert.Contains(catalog.ShapeOf(list)!.Members, member => member.Type == items);
        Assert.NotNull(catalog.CodecOf(items));
    }

    private abstract record Named : ApiRecord
    {
        [JsonPropertyName("metadata")]
        public ObjectMeta? Metadata { get; init; }
    }

    private sealed record Widget : Named
    {
        [JsonPropertyName("size"), Field(3), Doc("How large.")]
        public int Size { get; init; } = 7;

        [JsonPropertyName("parts")]
        public IReadOnlyDictionary<string, IReadOnlyList<Widget>>? Parts { get; init; }
    }
}
