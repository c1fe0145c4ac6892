using Microsoft.AspNetCore.Http;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission.Policies;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Authorization.Rbac;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Http;

/// <summary>A server that has not read the definitions and APIServices yet must not say that their resources do not exist.</summary>
public sealed class StartingServerTests
{
    private readonly InMemoryObjects _objects = new();
    private readonly ServedResources _served = new(null!, ResourceTable.All) { IsComplete = () => false };

    [Theory]
    [InlineData("/apis", 503)]
    [InlineData("/apis/example.com/v1", 503)]
    [InlineData("/openapi/v3", 503)]
    [InlineData("/api", null)]
    [InlineData("/metrics", null)]
    public async Task Incomplete_documents_are_not_published(string path, int? code)
    {
        var documents = new PublishedDocuments(_served, new AggregatedApis(), "10.0.0.1:6443", "v1.36.0");

        var refusal = (StatusException?)await Record.ExceptionAsync(() => documents.TryHandleAsync(Get(path)).AsTask());

        Assert.Equal(code, refusal?.Code);
    }

    [Fact]
    public async Task A_request_for_an_unknown_resource_is_to_be_repeated()
    {
        const string Target = "/apis/example.com/v1/things";
        Assert.True(RequestInfo.TryParse(Target, out RequestInfo info));
        var requests = new ResourceRequests(_served, new AggregatedRequests(new(), null!, null!, _ => false, TimeProvider.System),
            new RbacAuthorizer(_objects), null!, null!, null!, new ServerReach(TimeProvider.System, _objects, _objects, null!));

        var refusal = await Assert.ThrowsAsync<StatusException>(
            () => requests.Stages(TimeProvider.System).HandleAsync(Get(Target), info, Requests.User("alice", "system:masters"), null!));

        Assert.Equal((503, TimeSpan.FromSeconds(1)), (refusal.Code, refusal.RetryAfter));
    }

    [Theory]
    [InlineData("example.com/v1", false, 1)]
    [InlineData("example.com/v1", true, 0)]
    [InlineData("apps/v1", false, 0)]
    public async Task Unknown_parameters_of_a_policy_cause_a_read_of_the_definitions_only_during_the_start(string apiVersion,
        bool isComplete, int expected)
    {
        int reads = 0;
        _served.IsComplete = () => isComplete;
        _served.CatchUpAsync = _ =>
        {
            reads++;
            return default;
        };

        await Assert.ThrowsAsync<PolicyConfigurationException>(() => new PolicyParams(_objects, _served)
            .FindAsync(new() { ApiVersion = apiVersion, Kind = "Thing" }, null, Requests.Write(_objects, "pods", null), false, default)
            .AsTask());

        Assert.Equal(expected, reads);
    }

    private static DefaultHttpContext Get(string path) => new() { Request = { Method = "GET", Path = path } };
}
