using Microsoft.AspNetCore.Http;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Backends.Kubelets;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Backends.Kubelets;

public sealed class UnscheduledPodTests
{
    [Theory]
    [InlineData("exec", "absent", "container absent is not valid for pod p")]
    [InlineData("attach", "", "a container name must be specified for pod p, choose one of: [a b]")]
    [InlineData("exec", "a", "pod p does not have a host assigned")]
    public async Task A_session_checks_the_container_before_the_node(string session, string container, string message)
    {
        InMemoryObjects objects = new InMemoryObjects().With("", "pods",
            """{"metadata":{"name":"p","namespace":"default"},"spec":{"containers":[{"name":"a"},{"name":"b"}]}}""");
        RequestContext context = Requests.Context(objects, "", "pods", name: "p", subresource: session);
        var http = new DefaultHttpContext { Request = { QueryString = new QueryString($"?container={container}") } };
        var request = new SubresourceRequest(context, context.Resource, context.Resource.Subresource(session)!, http, null);

        var error = await Assert.ThrowsAsync<StatusException>(() => new PodSessionHandler(session).HandleAsync(request, default).AsTask());

        Assert.Equal((400, message), (error.Code, error.Message));
    }
}
