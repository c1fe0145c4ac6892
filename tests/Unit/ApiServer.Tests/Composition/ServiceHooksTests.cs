using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Composition.Hooks;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Discovery;
using MiniKube.ControlPlane.ApiServer.Resources.Networking;
using MiniKube.ControlPlane.ApiServer.Resources.Services;

namespace MiniKube.ApiServer.Tests.Composition;

public sealed class ServiceHooksTests
{
    private static readonly ResourceDescriptor Slices = EndpointSliceResource.Descriptor;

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

    [Fact]
    public async Task The_Service_is_created_when_its_address_has_become_free()
    {
        var (claims, services) = (IPAddressResource.Descriptor, _objects.Resource("", "services"));
        await _objects.CreateAsync(null, claims, ServiceClaims.NewClaim(claims, "10.96.0.1", "default", "other"), default);

        await HookAsync("10.89.0.1", 6443);
        Assert.Null(await _objects.FindAsync(services, "default", "kubernetes", default));

        await _objects.DeleteAsync(null, claims, "", "10.96.0.1", null, default);
        await HookAsync("10.89.0.1", 6443);
        Assert.NotNull(await _objects.FindAsync(services, "default", "kubernetes", default));
    }

    [Fact]
    public async Task Edited_endpoints_are_restored()
    {
        KubernetesService hook = Hook("10.89.0.1", 6443);
        await hook.RunAsync(default);
        _objects.With(Slices, """{"metadata":{"name":"kubernetes","namespace":"default","labels":{"a":"b"}},"addressType":"IPv4"}""");

        await hook.RunAsync(default);

        var slice = (await _objects.FindAsync(Slices, "default", "kubernetes", default))!;
        Assert.Equal(("b", "kubernetes"), (slice.Labels["a"], slice.Labels.GetValueOrDefault("kubernetes.io/service-name")));
        Assert.Equal("10.89.0.1", await EndpointAsync());
    }

    [Fact]
    public async Task Servers_with_different_endpoints_leave_the_store_alone_until_there_is_an_edit()
    {
        KubernetesService[] servers = [Hook("10.89.0.1", 6443), Hook("10.89.0.2", 6443)];
        foreach (KubernetesService server in servers) await server.RunAsync(default);
        var before = (_objects.FreshReads, (await _objects.SnapshotAsync(Slices, default)).Revision);

        foreach (KubernetesService server in servers) await server.RunAsync(default);

        Assert.Equal(before, (_objects.FreshReads, (await _objects.SnapshotAsync(Slices, default)).Revision));
        Assert.Equal("10.89.0.2", await EndpointAsync());
        await _objects.UpdateAsync(null, Slices, "default", "kubernetes", slice => slice.Edit().Remove("endpoints"), default);
        await servers[0].RunAsync(default);
        Assert.Equal("10.89.0.1", await EndpointAsync());
    }

    private async Task<string?> EndpointAsync() =>
        (string?)(await _objects.FindAsync(Slices, "default", "kubernetes", default))!.Parse()["endpoints"]?[0]!["addresses"]![0];

    private Task HookAsync(string address, int port) => Hook(address, port).RunAsync(CancellationToken.None);

    private KubernetesService Hook(string address, int port) =>
        new(_objects, _objects, ServiceNetwork.Default, address, port, NullLogger.Instance);
}
