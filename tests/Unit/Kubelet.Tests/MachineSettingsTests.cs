namespace MiniKube.Kubelet.Tests;

/// <summary>What containers get from machines with different resolvers and cgroups.</summary>
public sealed class MachineSettingsTests
{
    [Theory]
    [InlineData("search .", "")]
    [InlineData("search corp.example. . corp.example lan.\r", "corp.example lan")]
    [InlineData("search old\nsearch", "")]
    [InlineData("search cluster.local.\nnameserver", "")]
    public void The_search_domains_of_the_node_are_normalized(string resolvConf, string expected) =>
        Assert.Equal(expected, string.Join(' ', SearchesOf(resolvConf).Skip(3)));

    [Theory]
    [InlineData(40, 10, 32)]
    [InlineData(20, 250, 10)]
    [InlineData(1, 254, 3)]
    public void The_search_list_stays_within_the_limits_of_resolvers(int domains, int length, int expected) => Assert.Equal(expected,
        SearchesOf("search " + string.Join(' ', Enumerable.Range(0, domains).Select(i => $"{i}".PadRight(length, 'x')))).Count);

    [Fact]
    public void The_last_value_of_an_option_counts() =>
        Assert.Equal(["ndots:2", "edns0"], ResolverConfig.Parse("options ndots:1 edns0\noptions ndots:2").Options);

    [Theory]
    [InlineData(true, "1")]
    [InlineData(false, null)]
    public void An_OOM_kill_ends_the_whole_container_on_cgroup_v2(bool hasCgroupV2, string? expected)
    {
        var pod = Samples.Pod();
        var config = ContainerConfigs.Build(
            new() { Pod = pod, Container = new() { Name = "app" }, ImageRef = "image", Environment = [], HasCgroupV2 = hasCgroupV2 });
        Assert.Equal(expected, config.Linux.Resources.Unified.GetValueOrDefault("memory.oom.group"));
    }

    private static IReadOnlyList<string> SearchesOf(string resolvConf) =>
        DnsConfig.For(Samples.Pod(), ["10.96.0.10"], "cluster.local", ResolverConfig.Parse(resolvConf)).Searches;
}
