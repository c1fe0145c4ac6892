using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Authorization.Rbac;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Subresources;
using MiniKube.ControlPlane.ApiServer.Http.Writing;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Http;

/// <summary>Requests whose method says less than they do.</summary>
public sealed class StreamPermissionTests
{
    private const string Rbac = "rbac.authorization.k8s.io";

    [Theory]
    [InlineData("exec", "get", true,
        "pods \"p\" is forbidden: User \"alice\" cannot create resource \"pods/exec\" in API group \"\" in the namespace \"default\"")]
    [InlineData("attach", "get", true, "cannot create resource \"pods/attach\"")]
    [InlineData("portforward", "get", true, "cannot create resource \"pods/portforward\"")]
    [InlineData("proxy", "get", true, "cannot create resource \"pods/proxy\"")]
    [InlineData("proxy", "get", false, null)]
    [InlineData("exec", "get create", true, null)]
    public async Task A_stream_needs_create_whatever_opened_it(string subresource, string verbs, bool upgrades, string? refusal)
    {
        var authorizer = new RbacAuthorizer(Allowing(verbs, $"pods/{subresource}"));
        HttpContext http = Http($"/api/v1/namespaces/default/pods/p/{subresource}");
        if (upgrades) http.Request.Headers.Upgrade = "websocket";
        RequestContext context = Requests.Context(new InMemoryObjects(), "", "pods", verb: "get", name: "p", subresource: subresource,
            services: s => s.AddSingleton<IAuthorizer>(authorizer));
        var descriptor = new SubresourceDescriptor(new SubresourceType(subresource) { Connects = true }) { Handler = new Reached() };
        await CheckAsync(
            () => new HandledSubresource(NoAdmission.Instance).HandleAsync(new ApiRequest(http, default, context, []), descriptor, null),
            refusal);
    }

    [Theory]
    [InlineData("update patch", "cannot create resource \"pods\"")]
    [InlineData("create patch", null)]
    public async Task Creating_by_PUT_or_apply_needs_create_too(string verbs, string? refusal)
    {
        InMemoryObjects objects = Allowing(verbs, "pods");
        var gate = new CreationPermission(NoAdmission.Instance, new RbacAuthorizer(objects));
        RequestContext context = Requests.Context(objects, "", "pods", verb: "patch", name: "p");
        await CheckAsync(
            () => gate.MutateAsync(context, AdmissionOperation.Create, new ApiObject(new JsonObject()), null, default).AsTask(), refusal);
        await gate.MutateAsync(context, AdmissionOperation.Update, new ApiObject(new JsonObject()), new ApiObject(new JsonObject()),
            default);
    }

    [Theory]
    [InlineData("/api/v1/namespaces/proxy-a/pods/proxy/proxy/%61dmin/proxy", "/admin/proxy")]
    [InlineData("/api/v1/nodes/n/proxy//%2Fadmin//a/", "/admin/a/")]
    [InlineData("/api/v1/nodes/n/proxy", "/")]
    public void Admission_sees_the_path_that_the_backend_gets(string target, string path) => Assert.Equal(path,
        (string?)ConnectOptions.Of(Http(target).Request, new SubresourceDescriptor(new SubresourceType("proxy"))).Document["path"]);

    [Fact]
    public void Escaped_slashes_cannot_hide_dot_segments_from_admission() => Assert.Throws<StatusException>(() => ConnectOptions.Of(
        Http("/api/v1/nodes/n/proxy/a%2F..%2Fadmin").Request, new SubresourceDescriptor(new SubresourceType("proxy"))));

    [Theory]
    [InlineData("""{"metadata":{"namespace":"kube-system"}}""", "namespace of the provided object does not match")]
    [InlineData("""{"metadata":{"name":"other"}}""", "name in URL does not match name in TokenRequest object")]
    [InlineData("""{"metadata":{"name":"a","namespace":"default"}}""", null)]
    public async Task Admission_does_not_see_another_object_than_the_one_in_the_path(string body, string? refusal)
    {
        RequestContext context = Requests.Context(new InMemoryObjects(), "", "serviceaccounts", name: "a", subresource: "token");
        var request = new ApiRequest(new DefaultHttpContext(), default, context, System.Text.Encoding.UTF8.GetBytes(body));
        var descriptor = new SubresourceDescriptor(context.Resource.Subresource("token")!.Type) { Handler = new Reached() };
        await CheckAsync(() => new HandledSubresource(NoAdmission.Instance).HandleAsync(request, descriptor, new WriteQuery()), refusal);
    }

    private static DefaultHttpContext Http(string target)
    {
        var http = new DefaultHttpContext { Request = { Path = Uri.UnescapeDataString(target) } };
        http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = target;
        return http;
    }

    private static InMemoryObjects Allowing(string verbs, string resource) => new InMemoryObjects()
        .With(Rbac, "clusterroles",
            $$"""{"metadata":{"name":"r"},"rules":[{"verbs":["{{verbs.Replace(" ", "\",\"", StringComparison.Ordinal)}}"],"apiGroups":[""],"resources":["{{resource}}"]}]}""")
        .With(Rbac, "clusterrolebindings",
            """{"metadata":{"name":"b"},"roleRef":{"kind":"ClusterRole","name":"r"},"subjects":[{"kind":"User","name":"alice"}]}""");

    private static async Task CheckAsync(Func<Task> act, string? refusal)
    {
        Exception? error = await Record.ExceptionAsync(act);
        if (refusal is null) Assert.Null(error);
        else Assert.Contains(refusal, Assert.IsType<StatusException>(error).Message, StringComparison.Ordinal);
    }

    private sealed class Reached : ISubresourceHandler
    {
        public ValueTask<SubresourceResult> HandleAsync(SubresourceRequest request, CancellationToken cancellationToken) =>
            ValueTask.FromResult(SubresourceResult.Responded);
    }
}
