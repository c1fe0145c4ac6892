using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Errors;
using Mvccpb;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed partial class StaleCacheTests
{
    [Fact]
    public async Task The_namespace_that_fills_the_store_can_change_and_delete_but_not_grow()
    {
        FillDefaultNamespace();

        var refusal = await Assert.ThrowsAsync<StatusException>(() => CreateAsync("new"));
        Assert.Contains("belong to the namespace \"default\"", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(403, (await Assert.ThrowsAsync<StatusException>(() => SetAsync("cached", "long"))).Code);
        await SetAsync("cached", "yes");
        Assert.True((await DeleteAsync("cached")).Gone);
    }

    [Theory]
    [InlineData("tenants", "other", "", "configmaps", "", true)]
    [InlineData("tenants", "default", "", "events", "", true)]
    [InlineData("tenants", "default", "", "pods", "status", true)]
    [InlineData("tenants", "default", "apps", "deployments", "status", false)]
    [InlineData("tenants", "default", "coordination.k8s.io", "leases", "", false)]
    [InlineData("system:nodes", "default", "", "pods", "", false)]
    [InlineData("system:nodes", "default", "", "pods", "status", true)]
    [InlineData("system:nodes", "default", "coordination.k8s.io", "leases", "", true)]
    [InlineData("system:nodes", "default", "", "pods", "binding", true)]
    [InlineData("system:masters", "default", "", "configmaps", "", true)]
    public void Others_and_the_reports_of_components_can_still_grow(string users, string ns, string group, string resource,
        string subresource, bool isAllowed)
    {
        FillDefaultNamespace();
        var c = Requests.Context(new InMemoryObjects(), group, resource, ns: ns, subresource: subresource, user: Requests.User("u", users));
        var grown = new ApiObject(Requests.Json($$$"""{"metadata":{"namespace":"{{{ns}}}"}}"""));

        Assert.Equal(isAllowed, Record.Exception(() => _storage.Space.CheckGrowth(c, grown, new ApiObject(Requests.Json("{}")))) is null);
    }

    [Theory]
    [InlineData(90_000_000, 90_000_000)]
    [InlineData(10_000_000, 95_000_000)]
    [InlineData(10_000_000, 200_000_000)]
    public async Task Large_writes_wait_while_the_store_is_nearly_full_of_history_or_gaps(long used, long file)
    {
        string large = new('x', 100_000);
        _storage.Space.Update(new StoreSize(used, 100_000_000, FileSize: file));
        Assert.Equal(429, (await Assert.ThrowsAsync<StatusException>(() => SetAsync("cached", large))).Code);
        await CreateAsync("small");

        _storage.Space.Update(new StoreSize(80_000_000, 100_000_000));
        await SetAsync("cached", large);
    }

    [Fact]
    public async Task Nothing_is_refused_if_the_quota_is_unknown()
    {
        _storage.Space.Update(new StoreSize(3_000_000_000, 0));
        Assert.Equal("long", Value(await SetAsync("cached", "long")));
    }

    private void FillDefaultNamespace()
    {
        Cache.Receive([Change(Event.Types.EventType.Put, "large", 100,
            $$$"""{"metadata":{"namespace":"default","name":"large"},"data":{"x":"{{{new string('x', 55_000)}}}"}}""")]);
        _storage.Space.Update(new StoreSize(60_000, 100_000));
    }
}
