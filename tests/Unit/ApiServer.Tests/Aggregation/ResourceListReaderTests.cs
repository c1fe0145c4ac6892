using System.Text;
using System.Text.Json;
using MiniKube.ControlPlane.ApiServer.Aggregation;

namespace MiniKube.ApiServer.Tests.Aggregation;

public sealed class ResourceListReaderTests
{
    [Fact]
    public void Metrics_are_published_as_far_as_their_names_and_number_allow()
    {
        string[] names =
            [.. Read("get", ["queue_length", "../a", "a b", "example.com|b", .. Enumerable.Range(0, 3000).Select(i => $"m{i}")])];
        Assert.Equal(["queue_length", "example.com|b", "m0"], names[..3]);
        Assert.Equal(1000, names.Length);
    }

    [Fact]
    public void Resources_that_controllers_list_are_never_left_out()
    {
        Assert.Throws<JsonException>(() => Read("list", ["a|b"]));
        Assert.Throws<JsonException>(() => Read("list", [.. Enumerable.Range(0, 1001).Select(i => $"m{i}")]));
    }

    [Fact]
    public void What_is_published_is_limited_in_size_with_its_escapes() =>
        Assert.Throws<JsonException>(() => Read(new string('\x7f', 250), [.. Enumerable.Range(0, 1000).Select(i => $"m{i}")]));

    private static IEnumerable<string> Read(string verb, string[] names) => ResourceListReader.Read(Encoding.UTF8.GetBytes($$"""
        {"kind":"APIResourceList","groupVersion":"example.com/v1",
         "resources":[{{string.Join(',', names.Select(n => $$"""{"name":"{{n}}","verbs":["{{verb}}"]}"""))}}]}
        """), "example.com", "v1").Select(r => r.Plural);
}
