using System.Net;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.ControllerManager.Controllers.PodAutoscaling;
using MiniKube.Machinery.Api.Types.Autoscaling;

namespace MiniKube.ControllerManager.Tests.Controllers.PodAutoscaling;

public sealed class ScaleClientTests
{
    [Fact]
    public async Task A_scale_is_read_in_the_preferred_version()
    {
        using var server = new Server();
        await using var client = InMemoryApi.Client("test", server);
        var target = new ScaleTargetReference { ApiVersion = "example.com/v1alpha1", Kind = "Thing", Name = "a" };
        var scale = await new ScaleClient(client, new FakeTimeProvider()).GetAsync("default", target, default);
        Assert.Equal(3, scale.Spec!.Replicas);
    }

    /// <summary>Serves two versions, of which only the preferred one has a scale.</summary>
    private sealed class Server : HttpMessageHandler
    {
        private const string Groups = """
            {"items":[{"metadata":{"name":"example.com"},"versions":[
              {"version":"v1","resources":[{"resource":"things","responseKind":{"kind":"Thing"},"scope":"Namespaced"}]},
              {"version":"v1alpha1","resources":[{"resource":"things","responseKind":{"kind":"Thing"},"scope":"Namespaced"}]}]}]}
            """;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var (code, body) = request.RequestUri!.AbsolutePath switch
            {
                "/api" => (HttpStatusCode.OK, "{}"),
                "/apis" => (HttpStatusCode.OK, Groups),
                "/apis/example.com/v1/namespaces/default/things/a/scale" => (HttpStatusCode.OK, """{"spec":{"replicas":3}}"""),
                _ => (HttpStatusCode.NotFound, ""),
            };
            return Task.FromResult(new HttpResponseMessage(code) { Content = new StringContent(body) });
        }
    }
}
