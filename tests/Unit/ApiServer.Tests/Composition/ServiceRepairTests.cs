using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Composition.Hooks;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Networking;
using MiniKube.ControlPlane.ApiServer.Resources.Services;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.ApiServer.Tests.Composition;

public sealed class ServiceRepairTests
{
    private static readonly ResourceDescriptor Ips = IPAddressResource.Descriptor;
    private static readonly ResourceDescriptor Ports = NodePortClaim.Descriptor;

    private readonly FakeTimeProvider _time = new(Requests.Now);
    private readonly InMemoryObjects _objects = new InMemoryObjects().With("", "services", """
        {"metadata": {"name": "web", "namespace": "default"},
         "spec": {"type": "NodePort", "clusterIP": "10.96.0.10", "ports": [{"port": 80, "nodePort": 30080}]}}
        """);

    private ServiceRepair Repair => field ??= new ServiceRepair(_objects, _objects, _time, NullLogger.Instance);

    [Fact]
    public async Task Unused_claims_are_released_unless_they_are_recent_or_foreign()
    {
        _objects.With(Ips, Claim("10.96.0.10", "web")).With(Ips, Claim("10.96.0.11", "web")).With(Ips, Claim("10.96.0.12", "gone"))
            .With(Ips, Claim("10.96.0.13", "coming", age: 10)).With(Ips, Claim("10.96.0.14", "foreign", manager: "example.com"));

        await Repair.RunAsync(default);

        Assert.Equal(["10.96.0.10 web", "10.96.0.13 coming", "10.96.0.14 foreign"], await ClaimsAsync(Ips));
    }

    [Fact]
    public async Task A_recent_claim_is_released_later_although_nothing_has_changed()
    {
        _objects.With(Ips, Claim("10.96.0.10", "web")).With(Ports, Claim("30080", "web")).With(Ports, Claim("30081", "failed", age: 10));
        await Repair.RunAsync(default);
        Assert.Equal(["30080 web", "30081 failed"], await ClaimsAsync(Ports));

        _time.Advance(TimeSpan.FromMinutes(1));
        await Repair.RunAsync(default);

        Assert.Equal(["30080 web"], await ClaimsAsync(Ports));
    }

    [Fact]
    public async Task Missing_claims_are_restored()
    {
        await Repair.RunAsync(default);
        await Repair.RunAsync(default);
        _objects.Without(Ips.Group, Ips.Resource, "", "10.96.0.10");

        await Repair.RunAsync(default);

        Assert.Equal(["10.96.0.10 web"], await ClaimsAsync(Ips));
        Assert.Equal(["30080 web"], await ClaimsAsync(Ports));
    }

    [Fact]
    public async Task A_claim_under_another_name_goes_to_the_service_that_uses_it()
    {
        _objects.With(Ips, Claim("10.96.0.10", "renamed"));

        await Repair.RunAsync(default);

        Assert.Equal(["10.96.0.10 web"], await ClaimsAsync(Ips));
    }

    [Fact]
    public async Task A_claim_that_two_services_use_stays_with_its_holder()
    {
        _objects.With(Ips, Claim("10.96.0.10", "web"))
            .With("", "services", """{"metadata": {"name": "copy", "namespace": "default"}, "spec": {"clusterIP": "10.96.0.10"}}""");

        await Repair.RunAsync(default);

        Assert.Equal(["10.96.0.10 web"], await ClaimsAsync(Ips));
    }

    private async Task<string[]> ClaimsAsync(ResourceDescriptor resource) =>
        [.. (await _objects.SnapshotAsync(resource, default)).Items.Range()
            .Select(c => $"{c.Name} {c.As<IPAddress>().Spec!.ParentRef!.Name}")];

    /// <param name="age">In seconds.</param>
    private static string Claim(string name, string service, int age = 3600, string manager = "ipallocator.k8s.io") => $$$"""
        {"metadata": {"name": "{{{name}}}", "uid": "{{{name}}}", "creationTimestamp": "{{{Requests.Now.AddSeconds(-age):s}}}Z",
                      "labels": {"ipaddress.kubernetes.io/managed-by": "{{{manager}}}"} },
         "spec": {"parentRef": {"resource": "services", "namespace": "default", "name": "{{{service}}}"} } }
        """;
}
