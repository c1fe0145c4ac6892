using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Composition.Hooks;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Resources.Networking;
using MiniKube.ControlPlane.ApiServer.Resources.Services;

namespace MiniKube.ApiServer.Tests.Composition;

public sealed class ServiceHooksTests
{
    private readonly InMemoryObjects _objects = new();

    [Fact]
    public async Task Pods_find_the_API_under_the_first_address_of_the_range()
    {
        await HookAsync("10.89.0.1", 6443);

        var service = await _objects.GetFreshAsync(_objects.Resource("", "services"), "default", "kubernetes", CancellationToken.None);
        var slice = await _objects.GetFreshAsync(_objects.Resource("discovery.k8s.io", "endpointslices"), "default", "kubernetes",
            CancellationToken.None);
        Assert.Equal("10.96.0.1", (string?)service!.Document["spec"]!["clusterIP"]);
        Assert.Equal("10.89.0.1", (string?)slice!.Document["endpoints"]![0]!["addresses"]![0]);
    }

    [Fact]
    public async Task A_moved_load_balancer_moves_the_endpoint()
    {
        await HookAsync("10.89.0.1", 6443);

        await HookAsync("10.89.0.2", 7443);

        var endpoints = await _objects.GetFreshAsync(_objects.Resource("", "endpoints"), "default", "kubernetes", CancellationToken.None);
        Assert.Equal(
            """[{"addresses":[{"ip":"10.89.0.2"}],"ports":[{"name":"https","port":7443,"protocol":"TCP"}]}]""",
            endpoints!.Document["subsets"]!.ToJsonString());
    }

    [Theory]
    [InlineData("kubernetes", false, false)]
    [InlineData("kubernetes", true, true)]
    [InlineData("other", false, true)]
    public async Task Only_the_claim_of_a_failed_creation_is_released(string holder, bool serviceExists, bool isKept)
    {
        var claims = IPAddressResource.Descriptor;
        if (serviceExists) await HookAsync("10.89.0.1", 6443);
        await _objects.CreateAsync(null, claims, ServiceClaims.NewClaim(claims, "10.96.0.1", "default", holder), CancellationToken.None);

        await HookAsync("10.89.0.1", 6443);

        // Strategies do not run here, so the new Service does not claim the address again.
        Assert.Equal(isKept, await _objects.FindAsync(claims, "", "10.96.0.1", CancellationToken.None) is not null);
    }

    private Task HookAsync(string address, int port) =>
        new KubernetesService(_objects, _objects, ServiceNetwork.Default, address, port).RunAsync(CancellationToken.None);
}
