using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.ApiServer.Tests.Http;

/// <summary>The aggregated server is not available, so a request that is forwarded to it gets 503 at once.</summary>
public sealed class ForwardedRequestTests
{
    private const string Things = "/apis/example.com/v1/things";

    private readonly FakeTimeProvider _time = new();
    private readonly RequestTrace _trace = new(TimeProvider.System);
    private readonly AggregatedApi _api = new("", "v1.example.com", new() { Group = "example.com", Version = "v1" }, null!)
    {
        Resources = [BuiltInResources.Of<ConfigMap>() with { Plural = "things" }],
    };

    [Theory]
    [InlineData(Things)]
    [InlineData("/api/v1/namespaces/default/pods/web/log")]
    public async Task A_request_waits_if_its_user_has_had_too_many_forwarded(string path)
    {
        Handler requests = RequestsWith(new FixedAuthorizer(AuthorizationDecision.Allow()));
        for (int i = 0; i < ForwardingPace.PerSecond; i++)
            await Assert.ThrowsAsync<StatusException>(() => GetAsync(requests, Things, default));
        using var client = new CancellationTokenSource();

        Task late = GetAsync(requests, path, client.Token);

        Assert.False(late.IsCompleted);
        await client.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => late);
    }

    [Theory]
    [InlineData(true, 503, "things")]
    [InlineData(false, 403, null)]
    public async Task An_aggregated_name_is_counted_only_if_the_request_is_authorized(bool isAllowed, int code, string? counted)
    {
        var authorizer = new AuthorizerChain(isAllowed ? [new FixedAuthorizer(AuthorizationDecision.Allow())] : []);

        StatusException error = await Assert.ThrowsAsync<StatusException>(() => GetAsync(RequestsWith(authorizer), Things, default));

        Assert.Equal((code, counted, counted), (error.Code, _api.Counted.All().SingleOrDefault().Resource, _trace.Info.ResourceName));
    }

    [Fact]
    public async Task The_upgraded_connection_of_a_forwarded_request_is_one_that_takes_turns()
    {
        Assert.True(RequestInfo.TryParse(Things, out RequestInfo info));
        var http = new DefaultHttpContext { Request = { Method = "GET", Path = Things, QueryString = new QueryString("?watch=true") } };
        http.Features.Set<IHttpUpgradeFeature>(new Upgrade());
        Handler requests = RequestsWith(new FixedAuthorizer(AuthorizationDecision.Allow()));

        await Assert.ThrowsAsync<StatusException>(() => requests.HandleAsync(http, info, Requests.User("alice"), _trace));

        await using Stream connection = await http.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync();
        Assert.Equal(typeof(InputTurns), connection.GetType().DeclaringType);
    }

    private Handler RequestsWith(IAuthorizer authorizer) => new ResourceRequests(new ServedResources(null!, ResourceTable.All),
        new AggregatedRequests(new AggregatedApis { Current = [_api] }, null!, null!, _ => false, _time), authorizer,
        null!, null!, null!, new ServerReach(_time, null!, null!, null!)).Stages(_time);

    private Task GetAsync(Handler requests, string path, CancellationToken cancellationToken)
    {
        Assert.True(RequestInfo.TryParse(path, out RequestInfo info));
        var http = new DefaultHttpContext { Request = { Method = "GET", Path = path }, RequestAborted = cancellationToken };
        if (path == Things)
            http.Request.QueryString = new QueryString("?watch=true"); // a watch needs no seats
        return requests.HandleAsync(http, info, Requests.User("alice"), _trace);
    }

    private sealed class Upgrade : IHttpUpgradeFeature
    {
        public bool IsUpgradableRequest => true;

        public Task<Stream> UpgradeAsync() => Task.FromResult(Stream.Null);
    }
}
