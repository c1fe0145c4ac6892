using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;

namespace MiniKube.ApiServer.Tests.Http;

public sealed class VersionHandlerTests
{
    [Fact]
    public async Task The_version_has_the_commit_that_the_build_recorded()
    {
        AppContext.SetData("MiniKube.GitCommit", "0123abc");
        using var body = new MemoryStream();
        var http = new DefaultHttpContext { Request = { Method = "GET", Path = "/version" }, Response = { Body = body } };

        await new VersionHandler(new Version(1, 37)).TryHandleAsync(http);
        await http.Response.BodyWriter.FlushAsync();

        Assert.Equal("0123abc", (string?)JsonNode.Parse(body.ToArray())!["gitCommit"]);
    }
}
