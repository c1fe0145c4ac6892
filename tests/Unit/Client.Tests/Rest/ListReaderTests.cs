using System.Text;
using System.Text.Json;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Client.Tests.Rest;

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

    [Theory]
    [InlineData(4097)]
    [InlineData(int.MaxValue)]
    public async Task An_object_that_is_much_larger_than_the_store_allows_is_skipped(int chunk)
    {
        var text = new StringBuilder().Insert(0, """}\"{{\\""", 1_300_000);
        var large = $$"""{"metadata":{"name":"large","labels":{"a":"{{text}}"} } }""";
        var list = await ReadAsync($$"""{"items":[{{large}},{"metadata":{"name":"a"} }, {{large}}],"metadata":{"continue":"c"} }""", chunk);
        Assert.Equal(("a", "c"), (Assert.Single(list.Items).Name, list.Continue));
        Assert.Equal(["large", "large"], list.Unreadable.Select(u => u.Key));
    }

    [Theory]
    [InlineData("""{"items":[{"a":"TEXT"}]}""", 70_000_000)]
    [InlineData("""{"items":[{"a":"TEXT""", 9_000_000)]
    [InlineData("""{"items":["TEXT"]}""", 9_000_000)]
    [InlineData("""{"other":{"a":"TEXT"}}""", 9_000_000)]
    public async Task Other_long_texts_are_refused(string text, int length)
    {
        var failure = await Assert.ThrowsAsync<JsonException>(
            () => ReadAsync(text.Replace("TEXT", new string('x', length), StringComparison.Ordinal), int.MaxValue));
        Assert.Contains("is longer than", failure.Message, StringComparison.Ordinal);
    }

    /// <summary>Scanning the item again after each read would take hours.</summary>
    [Fact]
    public async Task A_large_item_may_arrive_in_very_small_parts()
    {
        var text = $$"""{"items":[{"other":[{{new StringBuilder().Insert(0, "0,", 1_000_000)}}0]}]}""";
        var list = await Task.Run(() => ReadAsync(text, 2)).WaitAsync(TimeSpan.FromMinutes(5));
        Assert.Equal(1, list.Items.Count + list.Unreadable.Count);
    }

    [Theory]
    [InlineData("""{"items":null}""", 0)]
    [InlineData("""{"items":[]}""", 0)]
    [InlineData("{}", 0)]
    [InlineData("""{"\ud800":1}""", 0)]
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
