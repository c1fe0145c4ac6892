using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using MiniKube.ControlPlane.ApiServer.Protections.Connections;
using MiniKube.Machinery.Api;

namespace MiniKube.ApiServer.Tests.Protections.Connections;

public sealed class OpenRequestsTests
{
    private readonly OpenRequests _open = new(mostBytes: 100_000);

    [Fact]
    public async Task A_client_with_too_much_loses_the_connection_of_its_oldest_open_request()
    {
        Request complete = Add("a"), other = Add("b");
        await complete.CompleteAsync();

        Request[] requests = [Add("a"), Add("a"), Add("a")];

        Assert.Equal([requests[0]], requests.Concat([complete, other]).Where(r => r.IsAborted));
    }

    [Fact]
    public async Task A_complete_request_loses_its_large_headers()
    {
        Request request = Add("a");

        await request.CompleteAsync();

        Assert.Empty(request.Http.Request.Headers);
    }

    [Theory]
    [InlineData(null, false, true)]
    [InlineData(900_000L, false, true)]
    [InlineData(1000L, false, false)]
    [InlineData(null, true, false)]
    public void Bodies_count_up_to_the_window_of_their_connection(long? length, bool shareConnection, bool isAborted)
    {
        var open = new OpenRequests(mostBytes: 2 * OpenRequests.ConnectionWindow);
        var first = new Request();
        for (int i = 0; i < 3; i++)
        {
            var request = new Request { CanHaveBody = true, Http = { Request = { ContentLength = length } } };
            Add(open, "a", request, connection: i == 0 || shareConnection ? first : request);
        }

        Assert.Equal(isAborted, first.IsAborted);
    }

    [Fact]
    public void A_large_request_is_closed_before_older_small_ones()
    {
        var open = new OpenRequests(mostBytes: 2 * OpenRequests.ConnectionWindow);
        Request[] requests = [new(), new(), new() { CanHaveBody = true }, new() { CanHaveBody = true }];

        foreach (Request request in requests)
            Add(open, "a", request, connection: request);

        Assert.Equal([requests[2]], requests.Where(r => r.IsAborted));
    }

    [Theory]
    [InlineData(true, "?watch=true", 1500, false)]
    [InlineData(true, "?watch=true", 16_000, true)]
    [InlineData(true, "?watch=false", 1500, true)]
    [InlineData(false, "?watch=true", 1500, true)]
    public void Only_the_ordinary_watches_of_a_known_user_have_more_room(bool mayWatch, string query, int headerLength, bool isAborted)
    {
        Request[] requests = [.. Enumerable.Range(0, isAborted ? 20 : ApiLimits.UserStreams).Select(_ => new Request())];

        foreach (Request request in requests)
        {
            (request.Http.Request.Method, request.Http.Request.QueryString) = ("GET", new QueryString(query));
            Add(_open, "a", request, connection: request, headerLength, mayWatch);
        }

        Assert.Equal(isAborted, requests.Any(r => r.IsAborted));
    }

    private Request Add(string client)
    {
        var request = new Request();
        Add(_open, client, request, connection: request);
        return request;
    }

    private static void Add(OpenRequests open, string client, Request request, Request connection, int headerLength = 16_000,
        bool mayWatch = false)
    {
        request.Http.Features.Set<IHttpRequestBodyDetectionFeature>(request);
        request.Http.Features.Set<IHttpResponseFeature>(request);
        request.Http.Features.Set<IConnectionLifetimeFeature>(connection);
        request.Http.Features.Set<IHttp2StreamIdFeature>(request);
        request.Http.Features.Set(new PacedInput(PipeReader.Create(Stream.Null), new ConnectionTurns()));
        request.Http.Request.Headers["x"] = new string('y', headerLength);
        open.Add(request.Http, client, mayWatch);
    }

    private sealed class Request : HttpResponseFeature, IConnectionLifetimeFeature, IHttp2StreamIdFeature, IHttpRequestBodyDetectionFeature
    {
        public DefaultHttpContext Http { get; } = new();

        public Func<Task> CompleteAsync { get; private set; } = null!;

        public int StreamId => 1;

        public bool CanHaveBody { get; init; }

        public bool IsAborted { get; private set; }

        public CancellationToken ConnectionClosed { get; set; }

        public void Abort() => IsAborted = true;

        public override void OnCompleted(Func<object, Task> callback, object state) => CompleteAsync = () => callback(state);
    }
}
