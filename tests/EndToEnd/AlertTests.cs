using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MiniKube.EndToEnd.Tests.Machine;
using MiniKube.EndToEnd.Tests.Monitoring;

namespace MiniKube.EndToEnd.Tests;

/// <summary>The files of <c>deploy/alerts</c> in Debian's Prometheus.</summary>
[Collection(ClusterCollection.Name)]
public sealed partial class AlertTests(LocalClusterFixture cluster)
{
    private const double MiB = 1 << 20;
    private static readonly string Folder = Prometheus.Folder, Inputs = $"{LocalClusterFixture.Root}/tests/EndToEnd/Monitoring";

    [Fact]
    public async Task The_rules_pass_their_tests() => (await Shell.RunAsync($"promtool test rules {Folder}/*.test.yaml")).MustSucceed();

    [Fact]
    public async Task Every_process_exports_the_standard_series_and_the_figures_of_a_pod_match_its_load()
    {
        await cluster.EnsureHealthyAsync();
        try
        {
            await RunLoadAsync();
            // It starts when the work is done, so a figure that is too high cannot pass on its way up.
            await using var prometheus = new Prometheus();
            await AllProcessesAreScrapedAsync(prometheus);
            await FiguresMatchAsync(prometheus);
            await StandardSeriesExistAsync(prometheus);
        }
        finally
        {
            await cluster.KubectlAsync($"delete -f {Inputs}/load.yaml");
        }
    }

    private async Task RunLoadAsync()
    {
        (await cluster.KubectlAsync($"create -f {Inputs}/load.yaml")).MustSucceed();
        (await cluster.KubectlAsync("wait --for=condition=Ready pod/known-load --timeout=300s")).MustSucceed();
        (await cluster.KubectlAsync("get --raw /api/v1/namespaces/default/pods/known-load:8080/proxy/file | wc -c")).MustSay("8388608");
        await Shell.UntilAsync("the end of the computation", async () =>
        {
            var log = await cluster.KubectlAsync("logs known-load -c cpu");
            return (log.Output.Trim() == "done", log.Output + log.Error);
        });
    }

    private static async Task AllProcessesAreScrapedAsync(Prometheus prometheus)
    {
        var processes = LocalClusterFixture.Cluster.Processes
            .Count(p => p.Spec.Kind is not (ProcessKind.Containerd or ProcessKind.LoadBalancer or ProcessKind.Console));
        await prometheus.UntilAsync("all targets",
            ("count(min by (instance) (max_over_time(up[10m])) == 1)", processes, processes));
        var named = OwnMetric().Matches(await File.ReadAllTextAsync($"{Folder}/rules.yaml")).Select(m => m.Value).ToHashSet();
        Assert.NotEmpty(named);
        await prometheus.UntilAsync("the metrics of the rules", named.Select(Exists));
    }

    /// <summary>The margins are for the start of a container, the programs themselves, and the headers of packets.</summary>
    private static Task FiguresMatchAsync(Prometheus prometheus)
    {
        const string pod = "namespace='default',pod='known-load'", cadvisor = $"job='cadvisor',{pod},image=~'.*busybox:1.35'";
        return prometheus.UntilAsync("the figures of the load",
            ($"container_cpu_usage_seconds_total{{{cadvisor},container='cpu'}}", 0.95, 1.3),
            ($"container_cpu_usage_seconds_total{{job='kubelet-resource',{pod},container='cpu'}}", 0.95, 1.3),
            ($"container_spec_cpu_quota{{{cadvisor}}} / container_spec_cpu_period", 0.5, 0.5),
            ($"container_memory_rss{{{cadvisor},container='memory'}}", 31 * MiB, 36 * MiB),
            ($"container_memory_working_set_bytes{{{cadvisor},container='memory'}}", 32 * MiB, 40 * MiB),
            ($"pod_memory_working_set_bytes{{{pod}}}", 32 * MiB, 56 * MiB),
            ($"sum(container_network_transmit_bytes_total{{{pod}}})", 8 * MiB, 11 * MiB),
            ($"sum(container_network_receive_bytes_total{{{pod},image=~'.*pause.*'}})", 100, MiB),
            ("kubelet_volume_stats_used_bytes{namespace='default',persistentvolumeclaim='known-load'}", 8 * MiB, 8.1 * MiB));
    }

    private static async Task StandardSeriesExistAsync(Prometheus prometheus)
    {
        var rows = (await File.ReadAllLinesAsync($"{Inputs}/standard-series.txt")).Where(line => !line.StartsWith('#'))
            .Select(line => line.Split(' ')).ToLookup(words => words[^1] == "?");
        await prometheus.UntilAsync("the standard series", rows[false]
            .Select(words => Exists($"{words[1]}{{job='{words[0]}'{string.Concat(words[2..].Select(label => $",{label}!=''"))}}}")));
        foreach (var words in rows[true])
        {
            var targets = await prometheus.GetAsync($"targets/metadata?match_target={{job='{words[0]}'}}&metric={words[1]}");
            Assert.True(targets is JsonArray and [_, ..], $"{words[0]} does not declare {words[1]}");
        }
    }

    private static (string Query, double Min, double Max) Exists(string series) => ($"count({series})", 1, double.PositiveInfinity);

    /// <summary>A name with an underscore that is not that of a function, a label or a metric of another program.</summary>
    [GeneratedRegex(@"\b(?!kube_|mk_doctor_)[a-z]+(_[a-z]+)+\b(?![(=!""])")]
    private static partial Regex OwnMetric();
}
