using System.Text;
using Microsoft.AspNetCore.Http;
using MiniKube.Node.Kubelet.Server;

namespace MiniKube.Kubelet.Tests.Server;

public sealed class NodeLogsTests : IDisposable
{
    private readonly string _top = Directory.CreateTempSubdirectory("mk-node-logs-").FullName;

    public NodeLogsTests()
    {
        Directory.CreateDirectory($"{_top}/log/apt");
        Directory.CreateDirectory($"{_top}/of-pods/web");
        foreach (var file in (string[])["log/syslog", "log/<b> #1", "of-pods/web/0.log", "secret"])
            File.WriteAllText($"{_top}/{file}", "0123456789");
        File.CreateSymbolicLink($"{_top}/log/apt/inside", "../syslog");
        File.CreateSymbolicLink($"{_top}/log/apt/relative", "../../secret");
        File.CreateSymbolicLink($"{_top}/log/apt/absolute", $"{_top}/secret");
        using var mkfifo = System.Diagnostics.Process.Start("mkfifo", [$"{_top}/log/apt/pipe"]);
        mkfifo.WaitForExit();
    }

    public void Dispose() => Directory.Delete(_top, recursive: true);

    [Fact]
    public async Task A_folder_is_listed_with_escaped_names() => Assert.Equal((200, """
        <!doctype html>
        <pre>
        <a href="%3Cb%3E%20%231">&lt;b&gt; #1</a>
        <a href="apt/">apt/</a>
        <a href="pods/">pods/</a>
        <a href="syslog">syslog</a>
        </pre>

        """), await GetAsync("/logs/"));

    [Theory]
    [InlineData("/logs/syslog", null, 200, "0123456789")]
    [InlineData("/logs/pods/web/0.log", null, 200, "0123456789")]
    [InlineData("/logs/apt/inside", null, 200, "0123456789")]
    [InlineData("/logs/syslog", "bytes=2-4", 206, "234")]
    [InlineData("/logs/syslog", "bytes=8-", 206, "89")]
    [InlineData("/logs/syslog", "bytes=-3", 206, "789")]
    [InlineData("/logs/syslog", "bytes=10-", 416, "invalid range: failed to overlap\n")]
    [InlineData("/logs/apt", null, 301, "apt/")]
    [InlineData("/logs", null, 301, "logs/")]
    public async Task Files_are_served(string path, string? range, int status, string text) =>
        Assert.Equal((status, text), await GetAsync(path, range));

    [Theory]
    [InlineData("/logs/missing")]
    [InlineData("/logs/syslog/below")]
    [InlineData("/logs/../secret")]
    [InlineData("/logs/pods/../secret")]
    [InlineData("/logs/apt/relative")]
    [InlineData("/logs/apt/absolute")]
    [InlineData("/logs/apt/pipe")]
    public async Task Nothing_else_is_served(string path) => Assert.Equal(404, (await GetAsync(path)).Status);

    private async Task<(int Status, string Text)> GetAsync(string path, string? range = null)
    {
        using var body = new MemoryStream();
        var http = new DefaultHttpContext { Request = { Method = "GET", Path = path }, Response = { Body = body } };
        http.Request.Headers.Range = range;
        await RequestException.RespondAsync(http, new NodeLogs($"{_top}/log", $"{_top}/of-pods").ServeAsync);
        return (http.Response.StatusCode, http.Response.Headers.Location + Encoding.UTF8.GetString(body.ToArray()));
    }
}
