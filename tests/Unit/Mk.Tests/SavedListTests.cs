using System.CommandLine;
using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Commands.Machines;
using MiniKube.Cli.Mk.Commands.Simulated;
using MiniKube.Cli.Mk.Kinds;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Mk.Tests;

/// <summary>Adding a setting removes none, and a command names what it drops.</summary>
public sealed class SavedListTests
{
    private const string Mirror = "--registry-mirror";
    private const string Pool = "--load-balancer-pool";

    private static readonly ClusterSpec Machine = new ClusterSpec().On(new MachineSpec
    {
        Name = "m1",
        Address = "192.0.2.1",
        IsControlPlane = true,
        LoadBalancersOnNodes = true,
        KubeReserved = "cpu=250m,memory=1Gi",
    });

    private static readonly ClusterSpec Simulated = new SimulationSpec().ToCluster();

    [Theory]
    [InlineData("audit-log-path=/a audit-policy-file=/p", "request-timeout=5m",
        "audit-log-path=/a audit-policy-file=/p request-timeout=5m")]
    [InlineData("v=2 profiling", "--v=4", "v=4 profiling")]
    [InlineData("v=2 profiling", "v- absent-", "profiling")]
    [InlineData("v=2 profiling", "none", "")]
    [InlineData("v=2 profiling", "max-pods=9 none", "max-pods=9")]
    [InlineData("v=2", "oidc-username-prefix=oidc-", "v=2 oidc-username-prefix=oidc-")]
    [InlineData("cluster-dns=a cluster-dns=b", "cluster-dns=c cluster-dns=d", "cluster-dns=c cluster-dns=d")]
    [InlineData("tls-cipher-suites=A,B", "tls-cipher-suites=A", "tls-cipher-suites=A")]
    [InlineData("feature-gates=A=true,B=true", "feature-gates=C=true,A=false", "feature-gates=A=false,B=true,C=true")]
    [InlineData("enable-admission-plugins=A", "enable-admission-plugins=B", "enable-admission-plugins=A,B")]
    [InlineData("disable-admission-plugins=A,B", "enable-admission-plugins=B", "disable-admission-plugins=A enable-admission-plugins=B")]
    [InlineData("enable-admission-plugins=A", "disable-admission-plugins=A", "disable-admission-plugins=A")]
    [InlineData("node-labels=a=1 node-labels=b=2", "node-labels=a-,c=none", "node-labels=b=2,c=none")]
    [InlineData("node-labels=a=1 v=2", "node-labels=a-", "v=2")]
    [InlineData("node-labels=a=1 v=2", "node-labels- node-labels=b=2", "node-labels=b=2 v=2")]
    [InlineData("eviction-hard=a<1,b<2", "eviction-hard=b<3", "eviction-hard=a<1,b<3")]
    [InlineData("eviction-hard=a<1", "eviction-hard=", "eviction-hard=")]
    [InlineData("register-with-taints=a=1:NoSchedule,a:NoExecute", "register-with-taints=a=2:NoSchedule",
        "register-with-taints=a=2:NoSchedule,a:NoExecute")]
    [InlineData("register-with-taints=a=1:NoSchedule,a:NoExecute,b:NoExecute", "register-with-taints=a-",
        "register-with-taints=b:NoExecute")]
    [InlineData("oidc-required-claim=a=1,2", "oidc-required-claim=b=3", "oidc-required-claim=a=1,2 oidc-required-claim=b=3")]
    [InlineData("controllers=*,-a", "controllers=*,-b", "controllers=*,-a,-b")]
    [InlineData("controllers=*,-a", "controllers=*,a", "controllers=*,a")]
    [InlineData("v=2", "disable-admission-plugins=A enable-admission-plugins=A", "v=2 enable-admission-plugins=A")]
    [InlineData("controllers=*,-a", "controllers=-b", "controllers=*,-a,-b")]
    [InlineData("disable-admission-plugins=A", "disable-admission-plugins- enable-admission-plugins=B", "enable-admission-plugins=B")]
    [InlineData("controllers=a,b", "controllers=-b", "controllers=a,-b")]
    [InlineData("controllers=*,-a", "controllers=b", "controllers=b")]
    public void Flags_merge_by_name_and_a_repeated_command_changes_nothing(string saved, string given, string expected)
    {
        var merged = FlagMerge.Apply(Flags(saved), Words(given), []);

        Assert.Equal(Flags(expected), merged);
        Assert.Equal(merged, FlagMerge.Apply(merged, Words(given), []));
    }

    [Fact]
    public void A_second_flag_keeps_the_audit_log_of_a_simulated_cluster()
    {
        var (spec, notices) = Run(Simulated, "--kube-apiserver-arg audit-log-path=/a", "--kube-apiserver-arg request-timeout=300s");

        Assert.Equal(["--audit-log-path=/a", "--request-timeout=300s"], spec.Simulation!.ApiServerFlags);
        Assert.Empty(notices);
    }

    [Fact]
    public void A_reservation_for_one_resource_keeps_that_of_the_machine_for_the_other()
    {
        var (spec, _) = Run(Machine, "--kubelet-arg v=2", "--kubelet-arg kube-reserved=cpu=1");

        Assert.Equal(["--v=2", "--kube-reserved=cpu=1,memory=1Gi"], Component.All.Single(c => c.Kind == ProcessKind.Kubelet).FlagsIn(spec));
    }

    [Theory]
    [InlineData("--disable dns", "--disable gateway", "dns gateway")]
    [InlineData("--disable dns,gateway", "--disable dns-", "gateway")]
    [InlineData("--disable dns", "--disable none,proxy", "proxy")]
    [InlineData($"{Mirror} https://a.test", $"{Mirror} ghcr.io=https://b.test", "https://a.test ghcr.io=https://b.test")]
    [InlineData($"{Mirror} https://a.test", $"{Mirror} docker.io=https://a.test/", "docker.io=https://a.test/")]
    [InlineData($"{Mirror} https://a.test {Mirror} https://b.test", $"{Mirror} https://a.test-", "https://b.test")]
    [InlineData($"{Mirror} https://a.test {Mirror} ghcr.io=https://a.test", $"{Mirror} ghcr.io-", "https://a.test")]
    [InlineData($"{Pool} 192.0.2.64/28", $"{Pool} 192.0.2.128", "192.0.2.64/28 192.0.2.128/32")]
    [InlineData($"{Pool} 192.0.2.64/28", $"{Pool} 192.0.2.64-192.0.2.95", "192.0.2.64/28 192.0.2.80/28")]
    [InlineData($"{Pool} 192.0.2.64/28", $"{Pool} 192.0.2.68-192.0.2.71-", "192.0.2.64/30 192.0.2.72/29")]
    public void The_other_lists_merge_too(string first, string second, string expected)
    {
        foreach (var (spec, _) in new[] { Run(Machine, first, second), Run(Machine, first, second, second) })
        {
            string[] entries = [.. spec.Disabled ?? [], .. spec.RegistryMirrors ?? [], .. spec.Machine!.LoadBalancerPool];
            Assert.Equal(Words(expected), entries);
        }
    }

    [Theory]
    [InlineData(false, "--etcd-arg a=1 --etcd-arg b", "--etcd-arg a=2", "dropping --etcd-arg a=1")]
    [InlineData(false, "--etcd-arg a=1", "--etcd-arg none", "dropping --etcd-arg a=1")]
    [InlineData(false, "--etcd-arg a=1", "--etcd-arg b-", "--etcd-arg b- removes nothing")]
    [InlineData(false, "--kubelet-arg node-labels=a=1,b=2", "--kubelet-arg node-labels=a-", "dropping --kubelet-arg node-labels=a=1")]
    [InlineData(false, "--disable dns", "--disable none", "dropping --disable dns")]
    [InlineData(false, $"{Mirror} https://a.test", $"{Mirror} none", $"dropping {Mirror} https://a.test")]
    [InlineData(false, "", $"{Pool} 192.0.2.64/28", $"dropping {Pool} nodes")]
    [InlineData(false, $"{Pool} 192.0.2.64/28", $"{Pool} nodes", $"dropping {Pool} 192.0.2.64/28")]
    [InlineData(false, $"{Pool} 192.0.2.64/28", $"{Pool} 192.0.2.70-", $"dropping {Pool} 192.0.2.70/32")]
    [InlineData(true, $"{Pool} 192.0.2.64/28", $"{Pool} 192.0.2.9 {Pool} 192.0.2.64/28-", $"dropping {Pool} 192.0.2.64/28")]
    [InlineData(true, "--controllers *,-job-controller", "--controllers *", "dropping --controllers -job-controller")]
    [InlineData(true, "--gpus count=8,memory=80Gi", "--gpus count=8", "dropping --gpus memory=80Gi")]
    [InlineData(true, "--kube-scheduler-arg v=2", "--kube-scheduler-arg v-", "dropping --kube-scheduler-arg v=2")]
    public void What_is_dropped_is_named(bool isSimulated, string first, string second, string notice) =>
        Assert.EndsWith(" " + notice, Assert.Single(Run(isSimulated ? Simulated : Machine, first, second).Notices),
            StringComparison.Ordinal);

    [Theory]
    [InlineData("--disable dsn-")]
    [InlineData($"{Pool} 192.0.2-")]
    public void A_malformed_removal_is_refused(string line) => Assert.Throws<ClusterException>(() => Run(Machine, line));

    [Fact]
    public void An_empty_flag_is_refused() => Assert.Throws<CommandException>(() => Run(Machine, "--etcd-arg=-"));

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static List<string> Flags(string text) => [.. Words(text).Select(word => "--" + word)];

    /// <returns>The spec after all command lines, and what the last one has printed.</returns>
    private static (ClusterSpec Spec, string[] Notices) Run(ClusterSpec spec, params string[] lines)
    {
        var components = new ComponentOptions();
        var simulated = new SimulatedOptions(components);
        var disable = new DisableOption();
        var networks = new NetworkOptions();
        var pool = new PoolOption();
        var command = new RootWithKinds("test", MkKinds.Table);
        foreach (var option in components.All.Concat(spec.Simulation is null ? [disable, pool, .. networks.All] : simulated.All))
            command.Options.Add(option);

        using var output = new StringWriter();
        foreach (var result in lines.Select(line => command.Parse(line)))
        {
            Assert.Empty(result.Errors);
            var before = spec;
            spec = spec.Simulation is null
                ? components.Apply(result, disable.Apply(result, networks.Apply(result, spec)), spec.Machine!.KubeReserved)
                    .On(pool.Apply(result, spec.Machine!))
                : spec with { Simulation = simulated.Apply(result, spec.Simulation) };
            output.GetStringBuilder().Clear();
            new DroppedSettings(result, new Progress(output, TimeProvider.System)).Report(before, spec);
        }

        return (spec, output.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }
}
