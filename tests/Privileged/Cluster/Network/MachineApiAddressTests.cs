using System.Net;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Cluster.Tests.Joining;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Kinds.Machine;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests.Network;

public sealed class MachineApiAddressTests
{
    private const string Address = "192.0.2.10";
    private static readonly ClusterSpec Spec = MachineFolderFixture.Spec;

    [Theory]
    [InlineData("", "not an IPv4 address")]
    [InlineData("api.example", "not an IPv4 address")]
    [InlineData("192.0.2.10/24", "not an IPv4 address")]
    [InlineData("2001:db8::1", "not an IPv4 address")]
    [InlineData("127.0.0.1", "not an IPv4 address")]
    [InlineData("192.0.2.1", "the address of this machine")]
    [InlineData("192.0.2.65", "--load-balancer-pool")]
    [InlineData("10.244.0.9", "--pod-cidr")]
    [InlineData("10.96.0.9", "--service-cidr")]
    [InlineData("198.51.100.9", "outside 192.0.2.0/24")]
    [InlineData("192.0.2.255", "broadcast")]
    public void An_unusable_address_is_refused(string address, string reason) => Assert.Contains(reason,
        Assert.Throws<ClusterException>(() =>
        {
            With(address).Plan.Validate();
            var taken = MachineNetwork.TakenAddresses(IPAddress.Parse("192.0.2.1"), 24);
            MachineApiAddress.RequireFree(address, IPNetwork.Parse("192.0.2.0/24"), taken);
        }).Message, StringComparison.Ordinal);

    [Fact]
    public async Task The_probe_finds_a_device_only_while_it_has_the_address()
    {
        var result = await Tool.RunAsync("unshare", ["--net", "--mount", "sh", "-e"], $"""
            mount -t tmpfs none /run; ip netns add other
            ip link add eth0 up type veth peer name eth0 address 02:00:00:00:00:07 netns other
            ip address add 192.0.2.1/24 dev eth0; ip -n other link set eth0 up
            for change in add del; do
              ip -n other address $change {Address}/24 dev eth0
              echo "$change:$(sh -c "$PROBE" probe {Address} 192.0.2.1)"
            done
            """, [("PROBE", MachineApiAddress.Probe)]);
        Assert.Equal("add:02:00:00:00:00:07\ndel:", result.Require().Trim());
    }

    [Fact]
    public void A_joining_machine_gets_the_address_and_no_certificate_of_a_node_may_have_it()
    {
        var settings = ClusterSettings.Parse(ClusterSettings.Of(With(Address), new ClusterPaths("/state")).ToJson());
        Assert.Equal(Address, settings.ApplyTo(Spec).Machine!.ApiAddress);
        Assert.True(new ClusterRecord(settings, []).IsServerName(Address));
    }

    [Fact]
    public async Task A_running_machine_adopts_each_change()
    {
        using var machine = new MachineFolderFixture();
        Spec.Save(machine.Paths);
        foreach (var address in (string?[])[Address, "192.0.2.9", null])
        {
            await MachineApiAddress.AdoptAsync(address, MachineKind.Definition, machine.Paths, TimeProvider.System, default);

            using var certificate = X509Certificate2.CreateFromPem(machine.Read("apiserver.crt"));
            Assert.True(certificate.MatchesHostname(address ?? Spec.Machine!.Address));
            Assert.Equal(address, ClusterSpec.Load(machine.Paths)!.Machine!.ApiAddress);
            Assert.Equal(address ?? "", await File.ReadAllTextAsync(MachineApiAddress.FileOf(machine.Paths)));
        }
    }

    private static ClusterSpec With(string address) =>
        Spec.On(Spec.Machine! with { ApiAddress = address, LoadBalancerPool = ["192.0.2.64/28"] });
}
