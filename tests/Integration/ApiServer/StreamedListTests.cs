using System.IO.Compression;

namespace MiniKube.Integration.Tests.ApiServer;

public sealed class StreamedListTests
{
    private const string Watch = "/api/v1/namespaces/default/configmaps?watch=1";
    private const string StreamedList = Watch + "&sendInitialEvents=true&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan";

    [Fact]
    public async Task A_compressed_list_delivers_each_later_event_at_once()
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        await using var api = await ServerWithStore.StartAsync();
        var large = new string('x', 200_000);
        await api.Server.CreateConfigMapAsync("listed", large);

        using var response = await OpenAsync(api, StreamedList);
        Assert.Equal(["gzip"], response.Content.Headers.ContentEncoding);
        using var lines = new StreamReader(new GZipStream(await response.Content.ReadAsStreamAsync(), CompressionMode.Decompress));

        Assert.Contains(large, await lines.ReadLineAsync(patience.Token), StringComparison.Ordinal);
        Assert.Contains("initial-events-end", await lines.ReadLineAsync(patience.Token), StringComparison.Ordinal);
        await api.Server.CreateConfigMapAsync("later");
        Assert.Contains("\"later\"", await lines.ReadLineAsync(patience.Token), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_data_of_a_member_is_flushed_before_its_end_as_the_reader_of_Go_needs()
    {
        byte[] flushMarker = [0, 0, 0xFF, 0xFF];
        await using var api = await ServerWithStore.StartAsync();

        using var response = await OpenAsync(api, StreamedList + "&timeoutSeconds=1");
        var body = await response.Content.ReadAsByteArrayAsync();

        // An empty last block and the checksum follow the marker.
        Assert.Equal(flushMarker, body[^14..^10]);
    }

    [Theory]
    [InlineData(Watch, "1.37")]
    [InlineData(StreamedList, "1.36")]
    public async Task Other_watches_are_not_compressed(string path, string release)
    {
        await using var api = await ServerWithStore.StartAsync(options => options with { EmulatedVersion = release });

        using var response = await OpenAsync(api, path);

        Assert.Empty(response.EnsureSuccessStatusCode().Content.Headers.ContentEncoding);
    }

    private static async Task<HttpResponseMessage> OpenAsync(ServerWithStore api, string path)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path) { Headers = { { "Accept-Encoding", "gzip" } } };
        return await api.Server.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }
}
