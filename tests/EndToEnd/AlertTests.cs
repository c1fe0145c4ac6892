using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>The files of <c>deploy/alerts</c> in Debian's Prometheus.</summary>
[Collection(ClusterCollection.Name)]
public sealed partial class AlertTests(LocalClusterFixture cluster)
{
    private const string Address = "127.0.0.1:19090";
    private static readonly string Folder = $"{LocalClusterFixture.Root}/deploy/alerts";

    [Fact]
    public async Task The_rules_pass_their_tests() => (await Shell.RunAsync($"promtool test rules {Folder}/*.test.yaml")).MustSucceed();

    [Fact]
    public async Task Every_process_is_scraped_and_exports_what_the_rules_name()
    {
        await cluster.EnsureHealthyAsync();
        var data = Directory.CreateTempSubdirectory("mk-prometheus").FullName;
        await File.WriteAllTextAsync($"{data}/prometheus.yaml", (await File.ReadAllTextAsync($"{Folder}/prometheus.yaml"))
            .Replace("/var/lib/mk", LocalClusterFixture.Paths.Root, StringComparison.Ordinal)
            .Replace("rules.yaml", $"{Folder}/rules.yaml", StringComparison.Ordinal)
            .Replace("15s", "2s", StringComparison.Ordinal));
        using var prometheus = Process.Start("prometheus",
            [$"--config.file={data}/prometheus.yaml", $"--storage.tsdb.path={data}", $"--web.listen-address={Address}",
                "--log.level=error"]);
        try
        {
            var processes = LocalClusterFixture.Cluster.Processes
                .Count(p => p.Spec.Kind is not (ProcessKind.Containerd or ProcessKind.LoadBalancer or ProcessKind.Console));
            var named = OwnMetric().Matches(await File.ReadAllTextAsync($"{Folder}/rules.yaml")).Select(m => m.Value).ToHashSet();
            Assert.NotEmpty(named);
            await Shell.UntilAsync($"{processes} targets and all metrics", async () =>
            {
                var up = await QueryAsync("query?query=up==1");
                var missing = named.Except((await QueryAsync("label/__name__/values"))?.AsArray().Select(n => (string)n!) ?? []).ToList();
                return (up?["result"]?.AsArray().Count == processes && missing.Count == 0, $"{up}\nmissing: {string.Join(' ', missing)}");
            });
        }
        finally
        {
            prometheus.Kill();
            await prometheus.WaitForExitAsync();
            Directory.Delete(data, recursive: true);
        }
    }

    /// <summary>Null while Prometheus starts.</summary>
    private static async Task<JsonNode?> QueryAsync(string path) =>
        await Shell.RunAsync($"curl -sf 'http://{Address}/api/v1/{path}'") is { ExitCode: 0 } response
            ? JsonNode.Parse(response.Output)!["data"]
            : null;

    /// <summary>A name with an underscore that is not that of a function, a label or a metric of another program.</summary>
    [GeneratedRegex(@"\b(?!kube_|mk_doctor_)[a-z]+(_[a-z]+)+\b(?![(=!""])")]
    private static partial Regex OwnMetric();
}
