using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Backends.Kubelets;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Backends.Kubelets;

public sealed class KubeletClientTests
{
    [Theory]
    [InlineData("10.0.0.1 dev lo", 10250)]
    [InlineData("a/b?c", 10250)]
    [InlineData("10.0.0.1", 70000)]
    public async Task An_invalid_address_is_named(string address, int port)
    {
        InMemoryObjects objects = new InMemoryObjects().With("", "nodes", $$"""
            {"metadata":{"name":"n1"},
             "status":{"addresses":[{"type":"InternalIP","address":"{{address}}"}],
                       "daemonEndpoints":{"kubeletEndpoint":{"Port":{{port}} } } } }
            """);
        var error = await Assert.ThrowsAsync<StatusException>(
            async () => await KubeletClient.AddressAsync(Requests.Context(objects, "", "nodes"), "n1", default));
        Assert.EndsWith("reports an invalid address or port", error.Message, StringComparison.Ordinal);
    }

    /// <summary>A session keeps its target for hours. The pod may have a megabyte, and each session can have another version.</summary>
    [Fact]
    public void A_target_has_only_names() =>
        Assert.All(typeof(PodTarget).GetProperties(), p => Assert.Equal(typeof(string), p.PropertyType));
}
