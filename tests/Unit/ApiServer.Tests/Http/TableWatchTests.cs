using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ApiServer.Tests.Storage;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;

namespace MiniKube.ApiServer.Tests.Http;

public sealed class TableWatchTests
{
    [Theory]
    [InlineData(true, "6")]
    [InlineData(false, "7")]
    public async Task Only_protections_give_an_earlier_version_to_deletions_that_share_a_revision(bool isStrict, string version)
    {
        using var sent = new MemoryStream();
        var context = Requests.Context(new InMemoryObjects(), "", "configmaps", "watch", isStrict: isStrict);
        var request = new ApiRequest(new DefaultHttpContext { Response = { Body = sent } }, default, context, []);
        var stream = new WatchStream(request, request.Format(forms: true));

        await stream.WriteAsync(new(WatchItemType.Deleted, ObjectCodec.AtRevision(StoredObjects.ConfigMap("default", "a"), 7), 6));
        await stream.FlushAsync();

        Assert.Equal(version, (string?)JsonNode.Parse(sent.ToArray())!["object"]!["metadata"]!["resourceVersion"]);
    }

    [Fact]
    public async Task Only_the_first_event_has_columns_and_a_bookmark_is_a_row()
    {
        using var sent = new MemoryStream();
        var http = new DefaultHttpContext { Response = { Body = sent } };
        http.Request.Headers.Accept = "application/json;as=Table;v=v1;g=meta.k8s.io";
        var request = new ApiRequest(http, default, Requests.Context(new InMemoryObjects(), "", "configmaps", "watch"), []);
        var stream = new WatchStream(request, request.Format(forms: true));

        await stream.WriteAsync(new WatchItem(WatchItemType.Added, StoredObjects.ConfigMap("default", "a"), 1));
        await stream.WriteAsync(new WatchItem(WatchItemType.Added, StoredObjects.ConfigMap("default", "b"), 2));
        stream.WriteBookmark(7, initialEventsEnd: true);
        await stream.FlushAsync();

        JsonNode[] tables = [.. Encoding.UTF8.GetString(sent.ToArray()).TrimEnd().Split('\n').Select(e => Requests.Json(e)["object"]!)];
        Assert.Equal([3, null, null], tables.Select(table => table["columnDefinitions"]?.AsArray().Count));
        Assert.Equal("""{"resourceVersion":"7"}""", tables[2]["metadata"]!.ToJsonString());
        JsonNode row = Assert.Single(tables[2]["rows"]!.AsArray())!;
        Assert.Equal(3, row["cells"]!.AsArray().Count);
        Assert.Equal("PartialObjectMetadata", (string?)row["object"]!["kind"]);
        Assert.Equal("true", (string?)row["object"]!["metadata"]!["annotations"]!["k8s.io/initial-events-end"]);
    }
}
