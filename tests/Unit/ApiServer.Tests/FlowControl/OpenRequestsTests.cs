using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using MiniKube.ControlPlane.ApiServer.FlowControl;

namespace MiniKube.ApiServer.Tests.FlowControl;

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

    private Request Add(string client)
    {
        var request = new Request();
        request.Http.Features.Set<IHttpResponseFeature>(request);
        request.Http.Features.Set<IConnectionLifetimeFeature>(request);
        request.Http.Features.Set<IHttp2StreamIdFeature>(request);
        request.Http.Features.Set(new PacedInput(PipeReader.Create(Stream.Null), new ConnectionTurns()));
        request.Http.Request.Headers["x"] = new string('y', 16_000);
        _open.Add(request.Http, client);
        return request;
    }

    private sealed class Request : HttpResponseFeature, IConnectionLifetimeFeature, IHttp2StreamIdFeature
    {
        public DefaultHttpContext Http { get; } = new();

        public Func<Task> CompleteAsync { get; private set; } = null!;

        public int StreamId => 1;

        public bool IsAborted { get; private set; }

        public CancellationToken ConnectionClosed { get; set; }

        public void Abort() => IsAborted = true;

        public override void OnCompleted(Func<object, Task> callback, object state) => CompleteAsync = () => callback(state);
    }
}
