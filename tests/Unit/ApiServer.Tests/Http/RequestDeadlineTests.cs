using System.Net.Sockets;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Http;

public sealed class RequestDeadlineTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(1);
    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData("POST", "pods", "", 120.0)]
    [InlineData("PATCH", "pods/a", "?timeout=5s", 5.0)]
    [InlineData("PUT", "pods/a", "?timeout=10m", 120.0)]
    [InlineData("PUT", "pods/a", "?timeout=0s", 120.0)]
    [InlineData("POST", "pods/a/exec", "", null)]
    [InlineData("GET", "pods", "", null)]
    [InlineData("GET", "pods", "?timeout=10m", 600.0)]
    public void A_write_always_has_a_deadline(string method, string path, string query, double? seconds)
    {
        var request = new DefaultHttpContext().Request;
        (request.Method, request.Path, request.QueryString) = (method, $"/api/v1/namespaces/default/{path}", new QueryString(query));

        Assert.Equal(seconds, RequestDeadline.Of(request)?.TotalSeconds);
        request.Headers.Upgrade = "x";
        Assert.Equal(seconds, RequestDeadline.Of(request)?.TotalSeconds);
    }

    [Theory]
    [InlineData("GET", "pods", "", 300.0)]
    [InlineData("DELETE", "pods/a", "?timeout=10m", 300.0)]
    [InlineData("POST", "pods", "", 300.0)]
    [InlineData("GET", "pods", "?timeout=5s", 5.0)]
    [InlineData("GET", "pods", "?watch=true", null)]
    [InlineData("GET", "pods/a/log", "", null)]
    public void The_flag_limits_every_request_but_a_stream(string method, string path, string query, double? seconds)
    {
        var request = new DefaultHttpContext().Request;
        (request.Method, request.Path, request.QueryString) = (method, $"/api/v1/namespaces/default/{path}", new QueryString(query));

        Assert.Equal(seconds, RequestDeadline.Of(request, TimeSpan.FromMinutes(5))?.TotalSeconds);
    }

    [Fact]
    public async Task A_response_that_is_ready_after_the_deadline_is_sent()
    {
        await using var server = await LoopbackServer.StartAsync(http => RequestDeadline.RunAsync(http, Limit, _time, () =>
        {
            _time.Advance(Limit);
            return BodyWriter.WriteAsync(http, 200, default, "{}"u8.ToArray()).AsTask();
        }));
        using var client = new HttpClient();

        Assert.Equal("{}\n", await client.GetStringAsync(server.Address));
    }

    [Fact]
    public async Task A_body_can_be_drained_after_the_deadline()
    {
        var outcome = new TaskCompletionSource<(Exception? Read, Exception? Drain)>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var server = await LoopbackServer.StartAsync(async http =>
        {
            using RequestShares.Share share = new RequestShares().Open(Requests.User("alice"));
            Task read = RequestDeadline.RunAsync(http, Limit, _time,
                () => RequestBody.ReadAsync(http.Request, share, _time, http.RequestAborted).AsTask());
            _time.Advance(Limit);
            outcome.SetResult((await Record.ExceptionAsync(() => read), Record.Exception(() => http.Request.BodyReader.TryRead(out _))));
        });
        using var client = new TcpClient();
        await client.ConnectAsync(server.Address.Host, server.Address.Port);
        await client.GetStream().WriteAsync("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 10\r\n\r\n"u8.ToArray());

        (Exception? ofRead, Exception? ofDrain) = await outcome.Task;

        Assert.Equal(504, Assert.IsType<StatusException>(ofRead).Code);
        Assert.Null(ofDrain);
    }
}
