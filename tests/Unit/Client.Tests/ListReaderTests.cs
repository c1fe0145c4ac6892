using System.Text;
using System.Text.Json;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Client.Tests;

public sealed class ListReaderTests
{
    private const string Pods = """
        {"kind":"PodList","apiVersion":"v1","metadata":{"resourceVersion":"7","continue":"next"},"items":[
        {"metadata":{"name":"a","labels":{"x":"]}"}}},{"metadata":{"name":"bad","labels":5}},{"metadata":{"name":"b"},"spec":{"containers":[{"name":"c"}]}}],"more":[{"items":[1]}]}

        """;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(7)]
    [InlineData(100_000)]
    public async Task A_list_is_the_same_however_it_arrives(int chunk)
    {
        var list = await ReadAsync(Pods, chunk);
        Assert.Equal(["a", "b"], list.Items.Select(p => p.Name));
        Assert.Equal(("7", "next"), (list.ResourceVersion, list.Continue));
        Assert.Equal("bad", Assert.Single(list.Unreadable).Key);
    }

    [Fact]
    public async Task An_object_may_be_larger_than_any_buffer()
    {
        var data = new string('x', 3_000_000);
        var list = await ReadAsync($$$"""{"items":[{"metadata":{"name":"{{{data}}}"}}]}""", 50_000);
        Assert.Equal(data, list.Items.Single().Name);
    }

    [Fact]
    public async Task An_object_cannot_be_much_larger_than_the_store_allows()
    {
        var text = $$$"""{"items":[{"metadata":{"name":"{{{new string('x', 9_000_000)}}}"}}]}""";
        var failure = await Assert.ThrowsAsync<JsonException>(() => ReadAsync(text, int.MaxValue));
        Assert.Contains("is longer than", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"items":null}""", 0)]
    [InlineData("""{"items":[]}""", 0)]
    [InlineData("{}", 0)]
    public async Task A_list_may_be_empty(string text, int count) => Assert.Equal(count, (await ReadAsync(text, 3)).Items.Count);

    [Theory]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("""{"items":{}}""")]
    [InlineData("""{"items":[{"metadata":{"name":"a"}}""")]
    public Task Anything_else_is_not_a_list(string text) => Assert.ThrowsAnyAsync<JsonException>(() => ReadAsync(text, 5));

    private static Task<ListResult<Pod>> ReadAsync(string text, int chunk)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        var next = 0;
        return new ListReader<Pod>(ObjectFormat<Pod>.Typed).ReadAsync(buffer =>
        {
            var count = Math.Min(Math.Min(chunk, buffer.Length), bytes.Length - next);
            bytes.AsSpan(next, count).CopyTo(buffer.Span);
            next += count;
            return Task.FromResult(count);
        });
    }
}
