using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Core;
using MiniKube.ControlPlane.ApiServer.Resources.Networking;
using MiniKube.ControlPlane.ApiServer.Resources.Services;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ApiServer.Tests.Resources;

public sealed class ServiceAllocationTests
{
    private readonly InMemoryObjects _objects = new();

    [Fact]
    public async Task Services_get_different_addresses_each_claimed_by_its_name()
    {
        JsonObject a = await CreateAsync(Service("a", new()));
        JsonObject b = await CreateAsync(Service("b", new()));

        Assert.NotEqual(Ip(a), Ip(b));
        Assert.Equal(new HashSet<string> { Ip(a), Ip(b) }, await ClaimedIpsAsync());
        Assert.Equal("""["IPv4"]""", a["spec"]!["ipFamilies"]!.ToJsonString());
        Assert.Equal("SingleStack", (string?)a["spec"]!["ipFamilyPolicy"]);
    }

    [Fact]
    public async Task An_address_is_given_to_one_service_only()
    {
        await CreateAsync(Service("a", new() { ["clusterIP"] = "10.96.0.10" }));

        StatusException refused =
            await Assert.ThrowsAsync<StatusException>(() => CreateAsync(Service("b", new() { ["clusterIP"] = "10.96.0.10" })));

        Assert.Equal(
            "Service \"b\" is invalid: spec.clusterIPs: Invalid value: [\"10.96.0.10\"]: failed to allocate IP 10.96.0.10: provided IP is already allocated",
            refused.Message);
    }

    [Fact]
    public async Task Another_range_can_be_used_when_it_is_ready()
    {
        JsonObject spec = new() { ["clusterIP"] = "10.200.0.9" };
        _objects.With("networking.k8s.io", "servicecidrs", Range(ready: false));
        await Assert.ThrowsAsync<StatusException>(() => CreateAsync(Service("a", spec.DeepClone().AsObject())));

        _objects.With("networking.k8s.io", "servicecidrs", Range(ready: true));
        Assert.Equal("10.200.0.9", Ip(await CreateAsync(Service("a", spec))));

        static string Range(bool ready) => $$$"""
            {"apiVersion": "networking.k8s.io/v1", "kind": "ServiceCIDR", "metadata": {"name": "new"}, "spec": {"cidrs": ["10.200.0.0/24"]},
             "status": {"conditions": [{"type": "Ready", "status": "{{{ready}}}"}]}}
            """;
    }

    [Fact]
    public async Task What_a_failed_write_took_is_given_back()
    {
        var service = new ApiObject(Service("a", new() { ["type"] = "NodePort" }));
        RequestContext context = Context("a");
        DocumentRules.Default(ServiceResource.Descriptor, service);

        IAllocation? allocation = await ServiceResource.Descriptor.Strategy.BeginCreateAsync(context, service, CancellationToken.None);
        Assert.Single(await ClaimedIpsAsync());
        Assert.Single(await ClaimedPortsAsync());
        await allocation!.FinishAsync(written: false, CancellationToken.None);

        Assert.Empty(await ClaimedIpsAsync());
        Assert.Empty(await ClaimedPortsAsync());
    }

    [Fact]
    public async Task Protocols_of_one_port_share_a_node_port()
    {
        JsonObject dns = await CreateAsync(Service("dns", new()
        {
            ["type"] = "NodePort",
            ["ports"] = new JsonArray(Port("t", 53, "TCP"), Port("u", 53, "UDP"), Port("m", 9153, "TCP")),
        }));

        int[] ports = [.. dns["spec"]!["ports"]!.AsArray().Select(p => (int)p!["nodePort"]!)];
        Assert.Equal(ports[0], ports[1]);
        Assert.NotEqual(ports[0], ports[2]);
        Assert.All(ports, p => Assert.InRange(p, 30000, 32767));
    }

    [Fact]
    public async Task An_update_keeps_what_it_does_not_mention_and_releases_what_its_type_no_longer_has()
    {
        JsonObject old = await CreateAsync(Service("a", new() { ["type"] = "NodePort" }));
        string ip = Ip(old);
        JsonObject changed = Service("a", new() { ["type"] = "NodePort", ["selector"] = new JsonObject { ["app"] = "x" } });

        changed = await UpdateAsync(changed, old);
        Assert.Equal(ip, Ip(changed));
        Assert.Equal(old["spec"]!["ports"]!.ToJsonString(), changed["spec"]!["ports"]!.ToJsonString());

        JsonObject external = Service("a", new() { ["type"] = "ExternalName", ["externalName"] = "example.com" });
        external = await UpdateAsync(external, changed);
        Assert.Null(external["spec"]!["clusterIP"]);
        Assert.Empty(await ClaimedIpsAsync());
        Assert.Empty(await ClaimedPortsAsync());
    }

    [Theory]
    [InlineData(30080, "provided port is already allocated")]
    [InlineData(10250, "provided port is not in the valid range. The range of valid ports is 30000-32767")]
    public async Task A_node_port_that_was_named_without_being_claimed_is_claimed_once_it_is_used(int port, string why)
    {
        await CreateAsync(Service("b", new() { ["type"] = "NodePort", ["ports"] = new JsonArray(NodePort(30080)) }));
        JsonObject external =
            await CreateAsync(
                Service("a",
                    new() { ["type"] = "ExternalName", ["externalName"] = "example.com", ["ports"] = new JsonArray(NodePort(port)) }));

        StatusException refused = await Assert.ThrowsAsync<StatusException>(
            () => UpdateAsync(Service("a", new() { ["type"] = "NodePort", ["ports"] = new JsonArray(NodePort(port)) }), external));

        Assert.EndsWith(why, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_deleted_service_gives_everything_back()
    {
        JsonObject service = await CreateAsync(Service("a", new() { ["type"] = "LoadBalancer", ["externalTrafficPolicy"] = "Local" }));
        Assert.Equal(2, (await ClaimedPortsAsync()).Count); // the port and the health check's

        await ServiceResource.Descriptor.Strategy.AfterDeleteAsync(Context("a"), new ApiObject(service), CancellationToken.None);

        Assert.Empty(await ClaimedIpsAsync());
        Assert.Empty(await ClaimedPortsAsync());
    }

    [Fact]
    public async Task A_headless_service_has_no_address_and_without_selector_both_families()
    {
        JsonObject headless = await CreateAsync(Service("a", new() { ["clusterIP"] = "None" }));

        Assert.Equal("""["None"]""", headless["spec"]!["clusterIPs"]!.ToJsonString());
        Assert.Equal("RequireDualStack", (string?)headless["spec"]!["ipFamilyPolicy"]);
        Assert.Empty(await ClaimedIpsAsync());
    }

    [Fact]
    public async Task The_number_of_ports_is_limited()
    {
        JsonObject service = Service("a",
            new() { ["ports"] = new JsonArray([.. Enumerable.Range(1, 1001).Select(i => (JsonNode)Port($"p{i}", i, "TCP"))]) });

        Assert.Equal("spec.ports: Too many: 1001: must have at most 1000 items (MiniKube's limit ports-per-service: 1,000 ports)",
            await Strategies.CreateErrorsAsync(Context("a"), service));
    }

    [Fact]
    public async Task The_address_of_the_API_is_not_given_to_another_service()
    {
        var tiny = ServiceNetwork.Parse("10.96.0.0/30", "30000-30000");

        await Assert.ThrowsAsync<StatusException>(() => CreateAsync(Service("a", new() { ["clusterIP"] = "10.96.0.1" }), tiny));
        Assert.Equal("10.96.0.2", Ip(await CreateAsync(Service("b", new()), tiny)));
        await Assert.ThrowsAsync<StatusException>(() => CreateAsync(Service("c", new()), tiny));
    }

    [Fact]
    public async Task A_full_range_says_so_and_its_last_address_is_still_given()
    {
        var tiny = ServiceNetwork.Parse("10.96.0.0/30", "30000-30000");

        await CreateAsync(Service("kubernetes", new() { ["clusterIP"] = "10.96.0.1" }), tiny);
        await CreateAsync(Service("b", new() { ["type"] = "NodePort" }), tiny);
        StatusException refused = await Assert.ThrowsAsync<StatusException>(() => CreateAsync(Service("c", new()), tiny));

        Assert.Equal("Internal error occurred: failed to allocate a serviceIP: range is full", refused.Message);
        Assert.Equal(new HashSet<string> { "10.96.0.1", "10.96.0.2" }, await ClaimedIpsAsync());
    }

    [Theory]
    [InlineData("{}", "SingleStack IPv4")]
    [InlineData("""{"ipFamilies": ["IPv6"]}""", "SingleStack IPv6")]
    [InlineData("""{"clusterIP": "FD00::0:9"}""", "SingleStack IPv6")]
    [InlineData("""{"ipFamilyPolicy": "PreferDualStack"}""", "PreferDualStack IPv4 IPv6")]
    [InlineData("""{"ipFamilyPolicy": "RequireDualStack", "clusterIPs": ["fd00::9"]}""", "RequireDualStack IPv6 IPv4")]
    public async Task In_a_dual_stack_cluster_a_service_has_an_address_of_each_of_its_families(string spec, string expected)
    {
        ServiceSpec given = SpecOf(await CreateAsync(Service("a", JsonNode.Parse(spec)!.AsObject()), DualStack));

        Assert.Equal(expected, string.Join(' ', [given.IpFamilyPolicy, .. given.IpFamilies!]));
        Assert.Equal(given.IpFamilies, given.ClusterIPs!.Select(ip => IpFamily.Of(ip)!.Name));
        Assert.Equal(given.ClusterIPs![0], given.ClusterIP);
        Assert.Equal([.. given.ClusterIPs], await ClaimedIpsAsync());
    }

    [Theory]
    [InlineData("""{"ipFamilies": ["IPv4", "IPv6"]}""", "must be 'RequireDualStack' or 'PreferDualStack' when multiple IP families")]
    [InlineData("""{"ipFamilies": ["IPv6"], "clusterIP": "10.96.0.9"}""", "expected an IPv6 address as indicated by `ipFamilies[0]`")]
    [InlineData("""{"ipFamilyPolicy": "PreferDualStack", "clusterIPs": ["fd00::8", "fd00::9"]}""", "no more than one IP for each IP family")]
    [InlineData("""{"ipFamilyPolicy": "PreferDualStack", "clusterIPs": ["10.96.0.9", "fd01::9"]}""", "The range of valid IPs is fd00::/112")]
    public async Task Families_that_do_not_fit_are_refused_and_no_address_stays_taken(string spec, string message)
    {
        StatusException refused =
            await Assert.ThrowsAsync<StatusException>(() => CreateAsync(Service("a", JsonNode.Parse(spec)!.AsObject()), DualStack));

        Assert.Contains(message, refused.Message, StringComparison.Ordinal);
        Assert.Empty(await ClaimedIpsAsync());
    }

    [Fact]
    public async Task The_policy_alone_adds_and_releases_the_second_address()
    {
        JsonObject service = await CreateAsync(Service("a", new()), DualStack);
        string first = Ip(service);
        foreach ((string policy, int addresses) in new[] { ("RequireDualStack", 2), ("SingleStack", 1) })
        {
            JsonObject changed = service.DeepClone().AsObject();
            changed["spec"]!["ipFamilyPolicy"] = policy;
            service = await UpdateAsync(changed, service, DualStack);

            Assert.Equal((first, addresses), (Ip(service), SpecOf(service).ClusterIPs!.Count));
            Assert.Equal([.. SpecOf(service).ClusterIPs!], await ClaimedIpsAsync());
        }
    }

    [Fact]
    public async Task An_update_with_too_many_ports_is_not_compared_with_the_old_ones()
    {
        JsonObject old = await CreateAsync(Service("a", new JsonObject { ["type"] = "NodePort" }));
        var ports = new JsonArray([.. Enumerable.Range(0, 1001).Select(_ => Port("http", 80, "TCP"))]);
        var service = new ApiObject(Service("a", new JsonObject { ["type"] = "NodePort", ["ports"] = ports }));

        await ServiceResource.Descriptor.Strategy.BeginUpdateAsync(Context("a"), service, new ApiObject(old), CancellationToken.None);

        Assert.Null(SpecOf(service.Document).Ports![0].NodePort);
    }

    private static ServiceNetwork DualStack => ServiceNetwork.Parse("10.96.0.0/16,fd00::/112", "30000-32767");

    private static ServiceSpec SpecOf(JsonObject service) => new ApiObject(service).As<Service>().Spec!;

    private static JsonObject Service(string name, JsonObject spec)
    {
        if (spec["ports"] is null)
            spec["ports"] = new JsonArray(Port("http", 80, "TCP"));
        return new JsonObject { ["metadata"] = new JsonObject { ["name"] = name, ["namespace"] = "default" }, ["spec"] = spec };
    }

    private static JsonObject Port(string name, int port, string protocol) =>
        new() { ["name"] = name, ["port"] = port, ["protocol"] = protocol };

    private static JsonObject NodePort(int port)
    {
        JsonObject result = Port("http", 80, "TCP");
        result["nodePort"] = port;
        return result;
    }

    private static string Ip(JsonObject service) => (string?)service["spec"]!["clusterIP"] ?? "";

    private RequestContext Context(string name, ServiceNetwork? network = null) => Requests.Context(
        _objects, "", "services", name: name, services: s => s.Add(new(typeof(ServiceNetwork), network ?? ServiceNetwork.Default)));

    private async Task<JsonObject> CreateAsync(JsonObject service, ServiceNetwork? network = null)
    {
        string name = (string?)service["metadata"]!["name"] ?? "";
        return await Strategies.CreateAsync(Context(name, network), service);
    }

    private async Task<JsonObject> UpdateAsync(JsonObject document, JsonObject old, ServiceNetwork? network = null)
    {
        var service = new ApiObject(document);
        DocumentRules.Default(ServiceResource.Descriptor, service);
        IAllocation? allocation = await ServiceResource.Descriptor.Strategy.BeginUpdateAsync(Context("a", network), service,
            new ApiObject(old), CancellationToken.None);
        await allocation!.FinishAsync(written: true, CancellationToken.None);
        return service.Document;
    }

    private async Task<HashSet<string>> ClaimedIpsAsync() =>
        [.. (await _objects.SnapshotAsync(IPAddressResource.Descriptor, CancellationToken.None)).Items.Range().Select(o => o.Name)];

    private async Task<HashSet<string>> ClaimedPortsAsync() =>
        [.. (await _objects.SnapshotAsync(NodePortClaim.Descriptor, CancellationToken.None)).Items.Range().Select(o => o.Name)];
}
