using System.Text.Json.Nodes;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Addons;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests;

public sealed class TenancyTests : IDisposable
{
    private static readonly ClusterSpec Machine =
        new ClusterSpec().On(new() { Name = "m1", Address = "192.0.2.1", IsControlPlane = true, LoadBalancersOnNodes = true });

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mk-tenancy-");

    public static TheoryData<string> Kinds => ["local", "kubeadm", "compose", "machine"];

    private ClusterPaths Paths => new(_folder.FullName);

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [MemberData(nameof(Kinds))]
    public void No_process_of_a_new_cluster_gets_a_limit_for_tenants(string kind) => Assert.DoesNotContain(
        Of(kind).Plan.Processes(Paths).SelectMany(process => process.Arguments).Select(flag => flag.Split('=')[0]),
        flag => flag is "--multi-tenant" or "--protections" or "--registry-config-dir" or "--namespace-size-limit");

    [Theory]
    [MemberData(nameof(Kinds))]
    public void One_setting_reaches_every_component(string kind)
    {
        var plan = (Of(kind) with { MultiTenant = true }).Plan.Processes(Paths);

        ProcessKind[] expected =
        [
            ProcessKind.ApiServer, ProcessKind.Scheduler, ProcessKind.ControllerManager, ProcessKind.CloudControllerManager,
            ProcessKind.Kubelet, ProcessKind.Proxy,
        ];
        Assert.All(plan, process => Assert.Equal(expected.Contains(process.Kind), process.Arguments.Contains("--multi-tenant=true")));
        Assert.Contains(plan.SelectMany(p => p.Arguments), flag => flag.StartsWith("--registry-config-dir=", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, "false")]
    [InlineData(true, "true")]
    public void The_setting_reaches_the_DNS_server(bool hasTenants, string value)
    {
        var manifest = AddonManifest.Read("dns", new ProgramImage("image", "/dotnet", []), "/volumes", hasTenants: hasTenants);

        Assert.Contains($$"""{"name":"MK_DNS_MULTI_TENANT","value":"{{value}}"}""", string.Concat(manifest.Select(o => o.ToJsonString())),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("local", true)]
    [InlineData("compose", true)]
    [InlineData("machine", true)]
    [InlineData("simulated", false)]
    public void A_cluster_from_before_the_setting_keeps_what_it_had(string kind, bool hadTenants)
    {
        Of(kind).Save(Paths);
        Assert.False(ClusterSpec.Load(Paths)!.MultiTenant);

        File.WriteAllText(Paths.SpecFile, WithoutSetting(File.ReadAllText(Paths.SpecFile)));

        Assert.Equal(hadTenants, ClusterSpec.Load(Paths)!.MultiTenant);
    }

    [Fact]
    public void A_machine_takes_the_setting_of_its_cluster()
    {
        var json = ClusterSettings.Of(Machine, Paths).ToJson();

        Assert.False(ClusterSettings.Parse(json).ApplyTo(Machine with { MultiTenant = true }).MultiTenant);
        Assert.True(ClusterSettings.Parse(WithoutSetting(json)).ApplyTo(Machine).MultiTenant);
    }

    private static string WithoutSetting(string json)
    {
        var settings = JsonNode.Parse(json)!.AsObject();
        Assert.True(settings.Remove("multiTenant"));
        return settings.ToJsonString();
    }

    private static ClusterSpec Of(string kind) => kind switch
    {
        "kubeadm" => new() { Layout = "kubeadm", ApiServers = 3, Schedulers = 3, ControllerManagers = 3 },
        "compose" => new() { ContainerNetwork = "172.30.0" },
        "machine" => Machine,
        "simulated" => new SimulationSpec().ToCluster(),
        _ => new(),
    };
}
