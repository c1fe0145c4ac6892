using System.CommandLine;
using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Commands.Machines;
using MiniKube.Cli.Mk.Kinds;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;

namespace MiniKube.Mk.Tests;

public sealed class ClusterOptionTests : IDisposable
{
    private static readonly MachineSpec First = new() { Name = "m1", Address = "192.0.2.1", IsControlPlane = true };

    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void The_file_gives_what_the_command_line_does_not()
    {
        var parsed = WithFile("up --nodes 5 --disable dns", """
            nodes: 1
            stores: 1
            tracing: false
            cluster-cidr: 10.9.0.0/16
            disable: [gateway, metrics]
            kubelet-arg: ["--v=2", "node-labels=a=$b c,d=@e"]
            etcd-arg: []
            """);

        Assert.Equal((5, 1), (parsed.GetValue<int?>("--nodes"), parsed.GetValue<int?>("--stores")));
        Assert.False(parsed.GetValue<bool?>("--tracing"));
        Assert.Equal("10.9.0.0/16", parsed.GetValue<string>("--pod-cidr"));
        Assert.Equal(["gateway", "metrics", "dns"], parsed.GetValue<string[]>("--disable")!);
        Assert.Equal(["--v=2", "node-labels=a=$b c,d=@e"], parsed.GetValue<string[]>("--kubelet-arg")!);
        Assert.Equal(["none"], parsed.GetValue<string[]>("--etcd-arg")!);
    }

    [Theory]
    [InlineData("--kube-apiserver-arg", "v=4", "audit-log-path=/a feature-gates=A=true v=4")]
    [InlineData("--kube-apiserver-arg", "feature-gates=B=true", "audit-log-path=/a v=2 feature-gates=A=true feature-gates=B=true")]
    [InlineData("--kube-apiserver-arg", "none", "none")]
    [InlineData("--tls-san", "b.test", "a.test b.test")]
    [InlineData("--load-balancer-pool", "192.0.2.9", "192.0.2.9")]
    public void The_command_line_adds_to_the_lists_of_the_file(string option, string value, string expected) =>
        Assert.Equal(expected.Split(' '), WithFile($"init {option} {value}", """
            kube-apiserver-arg: [audit-log-path=/a, v=2, feature-gates=A=true]
            tls-san: a.test
            load-balancer-pool: nodes
            """).GetValue<string[]>(option)!);

    [Fact]
    public void A_second_file_adds_to_the_first()
    {
        var first = Path.GetTempFileName();
        File.WriteAllText(first, "{nodes: 1, stores: 1, etcd-arg: [a=1]}");

        var parsed = WithFile($"up --config {first}", "{nodes: 2, etcd-arg: [b=2]}");
        File.Delete(first);

        Assert.Equal((2, 1), (parsed.GetValue<int?>("--nodes"), parsed.GetValue<int?>("--stores")));
        Assert.Equal(["a=1", "b=2"], parsed.GetValue<string[]>("--etcd-arg")!);
    }

    [Fact]
    public void The_file_of_the_hardening_guide_of_k3s_is_understood() =>
        Assert.Equal(["streaming-connection-idle-timeout=5m", "protect-kernel-defaults=true"], WithFile("init", """
            protect-kernel-defaults: true
            secrets-encryption: true
            kubelet-arg: [streaming-connection-idle-timeout=5m]
            """).GetValue<string[]>("--kubelet-arg")!);

    [Theory]
    [InlineData("init", "secrets-encryption: false", "Secrets are always encrypted")]
    [InlineData("up", "nodez: 1", "unknown key \"nodez\"")]
    [InlineData("join m1", "disable: dns", "unknown key \"disable\"")]
    [InlineData("init", "config: other.yaml", "unknown key \"config\"")]
    [InlineData("up", "nodes: [1, 2]", "\"nodes\" must be a single value")]
    [InlineData("up", "nodes:", "\"nodes\" must be a single value")]
    [InlineData("up", "tracing: maybe", "\"tracing\" must be true or false")]
    [InlineData("init", "kubelet-arg: {v: 2}", "\"kubelet-arg\" must be FLAG=VALUE")]
    [InlineData("up", "nodes: 1\nnodes: 2", "key \"nodes\" already set")]
    [InlineData("up", "nodes: 1\n---\nstores: 1", "one YAML document")]
    [InlineData("up", "nodes: [", "--config ")]
    public void A_mistake_in_the_file_is_named(string line, string yaml, string reason) =>
        Assert.Contains(reason, Assert.Throws<CommandException>(() => WithFile(line, yaml)).Message, StringComparison.Ordinal);

    [Fact]
    public void Disabled_parts_reach_other_machines_and_can_be_enabled_again()
    {
        var (option, plain) = (new DisableOption(), new ClusterSpec().On(First));
        var spec = option.Apply(Parse("--disable proxy,dns --disable dns", option), plain);

        Assert.Equal(["dns", "proxy"], ClusterSettings.Parse(ClusterSettings.Of(spec, new("/state")).ToJson()).ApplyTo(plain).Disabled);
        Assert.Equal(spec, option.Apply(Parse("", option), spec));
        Assert.Equal(plain, option.Apply(Parse("--disable none", option), spec));
        Assert.Throws<ClusterException>(() => option.Apply(Parse("--disable traefik", option), spec));
    }

    [Theory]
    [InlineData("traefik,servicelb", "its counterpart here is \"gateway\"")]
    [InlineData("dns,servicelb", "its counterpart here is \"load-balancer\"")]
    [InlineData("other", "\"other\" is not a part; choose from dns")]
    public void An_unknown_part_is_refused_with_advice(string list, string advice) => Assert.Contains(advice,
        Assert.Throws<ClusterException>(() => OptionalParts.Parse("--disable", list)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("nodes", true, 0)]
    [InlineData("none", false, 0)]
    [InlineData("none,192.0.2.128/28", false, 1)]
    public void Load_balancers_use_either_a_pool_or_the_nodes(string value, bool isOnNodes, int networks)
    {
        var option = new PoolOption();
        MachineSpec[] earlier = [First with { LoadBalancersOnNodes = true }, First with { LoadBalancerPool = ["192.0.2.64/28"] }];

        Assert.All(earlier.Select(machine => option.Apply(Parse($"{option.Name} {value}", option), machine)),
            machine => Assert.Equal((isOnNodes, networks), (machine.LoadBalancersOnNodes, machine.LoadBalancerPool.Count)));
    }

    [Fact]
    public void Only_new_nodes_get_the_size_of_the_machine()
    {
        Assert.Matches($"^MemTotal: +{Size("", isNew: true).NodeMemory[..^2]} kB", File.ReadAllText("/proc/meminfo"));
        Assert.Equal(new ClusterSpec(), Size("", isNew: false));
        Assert.Equal(new ClusterSpec { NodeMemory = "24Gi" }, Size("--node-memory 24Gi", isNew: false));
        Assert.Equal(Size("", isNew: true), Size("--node-cpu machine --node-memory machine", isNew: false));
    }

    [Theory]
    [InlineData("--node-memory", "8")]
    [InlineData("--node-memory", "8GB")]
    [InlineData("--node-cpu", "0")]
    public void A_size_that_cannot_work_is_refused(string option, string value) => Assert.StartsWith(option,
        Assert.Throws<CommandException>(() => Size($"{option} {value}", isNew: true)).Message, StringComparison.Ordinal);

    private static ClusterSpec Size(string line, bool isNew)
    {
        var options = new NodeSizeOptions();
        return options.Apply(Parse(line, options.All), new ClusterSpec(), isNew);
    }

    private static ParseResult Parse(string line, params IEnumerable<Option> options)
    {
        var command = new Command("test");
        foreach (var option in options) command.Options.Add(option);
        return command.Parse(line);
    }

    private ParseResult WithFile(string line, string yaml)
    {
        File.WriteAllText(_file, yaml);
        return CommandRunner.Parse(CommandTree.Build(TimeProvider.System, MkKinds.Table), [.. line.Split(' '), "--config", _file]);
    }
}
