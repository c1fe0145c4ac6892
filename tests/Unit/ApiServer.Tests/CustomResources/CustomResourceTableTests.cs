using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.CustomResources;
using MiniKube.ControlPlane.ApiServer.Printing;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ApiServer.Tests.CustomResources;

public sealed class CustomResourceTableTests
{
    [Fact]
    public void A_row_is_not_much_larger_than_its_object() =>
        Assert.Equal(3, Row($$"""{"a":"{{new string('x', 100_000)}}"}""", [.. Enumerable.Repeat(".a", 10)]).Count(c => c is not null));

    [Fact]
    public void A_value_that_conversion_has_made_deep_is_printed()
    {
        string deep = new string('[', 100) + new string(']', 100);
        Assert.Equal(deep, (string?)Row($$"""{"a":{{deep}}}""", ".a")[^1]);
    }

    [Fact]
    public void A_name_in_a_path_is_not_copied_for_each_item()
    {
        string json = $$"""{"a":[{{string.Join(',', Enumerable.Repeat("{}", 1000))}}]}""";
        long before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Null(Row(json, $".a[*]['{new string('m', 100_000)}']")[^1]);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 20_000_000);
    }

    [Fact]
    public void A_path_that_multiplies_its_results_leaves_its_cell_empty()
    {
        string json = $"{string.Concat(Enumerable.Repeat("{\"a\":", 200))}1{new string('}', 200)}";
        Assert.Null(Row(json, string.Concat(Enumerable.Repeat("..a", 20)))[^1]);
    }

    [Theory]
    [InlineData(".l[1].t", """["b"]""")]
    [InlineData(".l[+1].t", "[]")]
    [InlineData(".l[?(@.on!=false)].t", """["b"]""")]
    [InlineData(".l[?(@.on>false)].t", "[null]")]
    public void A_path_has_the_cells_that_it_has_in_Kubernetes(string path, string cells)
    {
        JsonArray row = Row("""{"l":[{"t":"a","on":false},{"t":"b","on":true}]}""", path);
        row.RemoveAt(0);
        Assert.Equal(cells, row.ToJsonString());
    }

    private static JsonArray Row(string json, params string[] paths)
    {
        using var row = new MemoryStream();
        using (var writer = new Utf8JsonWriter(row))
        {
            writer.WriteStartArray();
            new CustomResourceTable([.. paths.Select(p => new CustomResourceColumnDefinition { Name = p, Type = "string", JsonPath = p })])
                .Print(Encoding.UTF8.GetBytes(json), new TableCells(writer, default));
            writer.WriteEndArray();
        }

        return JsonNode.Parse(row.ToArray())!.AsArray();
    }
}
