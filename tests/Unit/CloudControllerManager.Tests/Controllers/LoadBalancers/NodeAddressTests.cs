using MiniKube.ControlPlane.CloudControllerManager.Controllers.LoadBalancers;
using MiniKube.ControlPlane.CloudControllerManager.Providers.Local;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.CloudControllerManager.Tests.Controllers.LoadBalancers;

public sealed class NodeAddressTests
{
    private const string First = "192.0.2.1", Second = "192.0.2.2", Both = First + " " + Second;

    private static readonly Service Gateway = new()
    {
        Metadata = new() { Namespace = "kube-system", Name = "mk-gateway", Uid = "gateway" },
        Spec = new() { Type = "ClusterIP", Ports = [new() { Port = 80 }, new() { Port = 443 }] },
    };

    [Theory]
    [InlineData(8081, Both, null)]
    [InlineData(53, Both, null)]
    [InlineData(22, "", "port 22/TCP of node m1 is used by a program of that machine")]
    [InlineData(5432, First, "port 5432/TCP of node m2 is used by a program of that machine")]
    [InlineData(9000, Second, "port 9000/TCP of node m1 is a host port of pod default/pod")]
    [InlineData(6443, "", "port 6443/TCP of the nodes is reserved for the cluster's components")]
    [InlineData(7000, "", "port 7000/TCP of the nodes is used by Service default/other")]
    [InlineData(443, "", "port 443/TCP of the nodes is used by the gateway, which `mk init --disable gateway` turns off")]
    public void A_Service_gets_the_nodes_on_which_its_port_is_free(int port, string addresses, string? problem)
    {
        var result = Decide(Balancer("web", port), Balancer("other", 7000), Gateway)!;
        Assert.Equal((addresses, problem), (AddressesOf(result), result.Problem?.Split(". ")[0]));
    }

    [Theory]
    [InlineData(Both, 7000)]
    [InlineData(Both, 9000)]
    [InlineData(Both, 80, 443)]
    [InlineData("", 80)]
    [InlineData(First, 5432)]
    public void A_Service_keeps_its_ports_except_against_the_machine_and_the_gateway(string addresses, params int[] ports)
    {
        List<PortStatus> held = [.. ports.Select(port => new PortStatus { Port = port, Protocol = "TCP" })];
        var status = new ServiceStatus
        {
            LoadBalancer = new() { Ingress = [new() { Ip = First, Ports = held }, new() { Ip = Second, Ports = held }] },
            Conditions = [new() { Type = NodeLoadBalancers.ConditionType, Reason = NodeLoadBalancers.Reason }],
        };
        Assert.Equal(addresses, AddressesOf(Decide(Balancer("web", ports) with { Status = status }, Balancer("other", 7000), Gateway)!));
    }

    [Theory]
    [InlineData("Local", null, Second)]
    [InlineData("Local", First, First)]
    [InlineData("Cluster", "192.0.2.99", "")]
    public void The_policy_and_a_requested_address_choose_among_the_nodes(string policy, string? requested, string addresses)
    {
        var service = Balancer("web", 80);
        var spec = service.Spec! with { ExternalTrafficPolicy = policy, LoadBalancerIP = requested };
        Assert.Equal(addresses, AddressesOf(Decide(service with { Spec = spec })!));
    }

    [Fact]
    public void An_address_from_another_controller_stays() => Assert.Null(Decide(
        Balancer("web", 80) with { Status = new() { LoadBalancer = new() { Ingress = [new() { Ip = "192.0.2.99" }] } } }));

    [Fact]
    public async Task A_waiting_Service_gets_an_event_and_then_the_port_that_another_releases()
    {
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, "loadBalancersOnNodes: true");
            await using var world = new CloudWorld(new LocalCloud(file));
            await world.Client.Resource<Node>().CreateAsync(Machine(1, ""), CancellationToken.None);
            await world.AddServiceAsync("first");
            await world.Api.UntilAsync(() => world.AddressOf("first") == First, "the first address");
            await world.AddServiceAsync("second");
            await world.EventAsync("SyncLoadBalancerFailed", "used by Service default/first");
            Assert.Equal("", world.AddressOf("second"));

            await world.DeleteServiceAsync("first");
            await world.Api.UntilAsync(() => world.AddressOf("second") == First, "the second address");
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Theory]
    [InlineData(null, "198.51.100.1 " + Second)]
    [InlineData(First, First)]
    public void A_node_is_published_by_its_external_address_unless_the_Service_asks_for_another(string? requested, string addresses)
    {
        var (machine, service) = (Machine(1, ""), Balancer("web", 8081));
        NodeAddress[] both = [.. machine.Status!.Addresses!, new() { Type = "ExternalIP", Address = "198.51.100.1" }];
        Node[] nodes = [machine with { Status = machine.Status with { Addresses = both } }, Machine(2, "")];
        Service[] services = [service with { Spec = service.Spec! with { LoadBalancerIP = requested } }];
        var plan = new NodeAddressPlan(services, nodes, Array.Empty<string>().ToLookup(_ => ("", "")), (_, _) => true);
        Assert.Equal(addresses.Split(' ').Order(), plan.Decide().Single().Ingress.Select(ingress => ingress.Ip).Order());
    }

    private static string AddressesOf(NodeAddresses result) => string.Join(' ', result.Ingress.Select(i => i.Ip));

    private static Service Balancer(string name, params int[] ports) => new()
    {
        Metadata = new() { Namespace = "default", Name = name, Uid = name },
        Spec = new() { Type = "LoadBalancer", Ports = [.. ports.Select(port => new ServicePort { Port = port })] },
    };

    private static Node Machine(int n, string? listeners, string ready = "True") => new()
    {
        Metadata = new()
        {
            Name = $"m{n}",
            Annotations = listeners is null ? null : new Dictionary<string, string> { [NodeLoadBalancers.ListenersKey] = listeners },
        },
        Status = new()
        {
            Conditions = [new() { Type = "Ready", Status = ready }],
            Addresses = [new() { Type = "InternalIP", Address = $"192.0.2.{n}" }],
        },
    };

    /// <summary>The result for the Service <c>web</c>, whose pod is on m2. m3 is not ready, and m4 has not reported its ports.</summary>
    private static NodeAddresses? Decide(params Service[] services)
    {
        Node[] nodes = [Machine(1, "22/TCP,53/UDP"), Machine(2, "22/TCP,5432/TCP"), Machine(3, "22/TCP", "Unknown"), Machine(4, null)];
        var hostPorts = ((string[])["default/pod"]).ToLookup(_ => ("m1", "9000/TCP"));
        return new NodeAddressPlan(services, nodes, hostPorts, (_, node) => node == "m2").Decide().Find(a => a.Service.Name == "web");
    }
}
