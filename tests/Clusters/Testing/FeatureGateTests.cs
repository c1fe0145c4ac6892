using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Cluster;
using MiniKube.Testing.Host.Clusters;

namespace MiniKube.Testing.Tests;

public sealed class FeatureGateTests : IDisposable
{
    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-gates-").FullName);

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    [Theory]
    [InlineData("WatchList=true", "1 false", "3 true")]
    [InlineData("VolumeLimitScaling=false", "1 ", "3 ")]
    [InlineData("MaxUnavailableStatefulSet=false", " false", " true")]
    public async Task A_field_exists_only_if_its_gate_is_enabled(string gates, string defaults, string given)
    {
        await using var cluster = await TestCluster.StartAsync(Clusters.Bare with { ApiServerFlags = [$"--feature-gates={gates}"] });

        Assert.Equal(defaults, await ApplyAsync(cluster, "updated", withFields: false));
        Assert.Equal(given, await ApplyAsync(cluster, "updated", withFields: true));
        Assert.Equal(given, await ApplyAsync(cluster, "created", withFields: true));
    }

    [Fact]
    public async Task A_stored_object_keeps_its_field_when_the_gate_is_disabled()
    {
        var ports = ClusterPorts.Free();
        var driver = new CSIDriver { Metadata = new() { Name = "old" }, Spec = new() { PreventPodSchedulingIfMissing = true } };
        await using (var before = await StartAsync())
            driver = await before.Admin.Resource<CSIDriver>().CreateAsync(driver, default);

        await using var after = await StartAsync("--feature-gates=VolumeLimitScaling=false");
        driver = await after.Admin.Resource<CSIDriver>()
            .UpdateAsync(driver with { Spec = driver.Spec! with { RequiresRepublish = true } }, default);

        Assert.True(driver.Spec!.PreventPodSchedulingIfMissing);

        Task<HostedCluster> StartAsync(params string[] flags) => HostedCluster.StartAsync(
            new() { Nodes = 0, Scheduler = false, Controllers = [], ApiServerFlags = flags }, _paths, ports, NullLoggerFactory.Instance,
            default);
    }

    [Theory]
    [InlineData("1.36", " ", false)]
    [InlineData("1.37", "1 false", true)]
    public async Task The_emulated_release_decides_the_fields_and_the_kinds(string release, string defaults, bool hasNewKinds)
    {
        await using var cluster = await TestCluster.StartAsync(new() { EmulatedVersion = release });

        Assert.Equal(defaults, await ApplyAsync(cluster, "web", withFields: false));
        await cluster.WaitForAsync("pod/web-0", "Ready");
        Assert.Equal(hasNewKinds, await Record.ExceptionAsync(() => cluster.ListAsync("devicetaintrules")) is null);
    }

    private static async Task<string> ApplyAsync(TestCluster cluster, string name, bool withFields)
    {
        var stored = await cluster.ApplyAsync($$$"""
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: { name: {{{name}}} }
            spec:
              updateStrategy: {rollingUpdate: {partition: 0, {{{(withFields ? "maxUnavailable: 3" : "")}}} }}
              selector: {matchLabels: {app: a}}
              template: {metadata: {labels: {app: a}}, spec: {containers: [{name: c, image: none}]}}
            ---
            apiVersion: storage.k8s.io/v1
            kind: CSIDriver
            metadata: { name: {{{name}}} }
            spec: {attachRequired: true, {{{(withFields ? "preventPodSchedulingIfMissing: true" : "")}}} }
            """);
        var (set, driver) = (stored[0]["spec"]!, stored[1]["spec"]!);
        return $"{set["updateStrategy"]!["rollingUpdate"]!["maxUnavailable"]} {driver["preventPodSchedulingIfMissing"]}";
    }
}
