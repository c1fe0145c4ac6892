using MiniKube.Benchmarks.Scale;
using MiniKube.Benchmarks.Scale.Results;

namespace MiniKube.Benchmarks.Tests.Scale;

public sealed class VerdictTests
{
    [Fact]
    public void A_complete_run_within_the_limits_meets_the_objectives() =>
        Says(true, Run(Stage(100)), "A meets Kubernetes' objectives with 100 nodes and 3,000 pods.", "within MiniKube's goal");

    [Fact]
    public void One_slow_kind_of_call_is_a_miss() =>
        Says(false, Run(Stage(100, slowest: 1.2)), "A misses", "✗ calls on one object: p99 1.2 s", "PUT leases", "up to 1,234");

    [Fact]
    public void A_cluster_that_is_fast_only_with_little_churn_is_a_miss() =>
        Says(false, Run(Stage(100, seconds: 200)), "✗ pods created or deleted in a second: 15");

    [Fact]
    public void A_rate_that_is_just_too_low_is_not_rounded_up_to_the_required_one() =>
        Says(false, Run(Stage(100, seconds: 151)), "✗ pods created or deleted in a second: 19, at least 20 required (create 19)");

    [Fact]
    public void A_missed_churn_names_no_size_up_to_which_the_limits_held() =>
        Assert.DoesNotContain("within their limits", Verdict.Of(Run(Stage(100), Stage(100, StageKind.Full, slowest: 2))).ToString());

    [Fact]
    public void A_replaced_pod_is_two_changes() => Says(true,
        Run(Stage(100, StageKind.Full) with { Phases = [Stage(100, seconds: 200).Phases[^1] with { Name = Phase.Churn }] }),
        "✓ pods created or deleted in a second: 30");

    [Fact]
    public void Nodes_without_connections_of_their_own_are_a_miss() =>
        Says(false, Run(Stage(100) with { Nodes = 200 }), "✗ the API server had 105 connections");

    [Fact]
    public void A_run_that_ended_early_does_not_pass()
    {
        var ended = Run(Stage(100) with { IsComplete = false }) with { Ending = "it was interrupted" };

        Says(false, ended, "A did not finish", "✗ the run ended early: it was interrupted");
        Says(false, Run() with { Ending = "store-1 has exited" }, "A was not measured: store-1 has exited.");
    }

    [Fact]
    public void One_node_is_singular() => Says(true, Run(Stage(1)), "with 1 node and 30 pods.");

    [Fact]
    public void Growth_does_not_change_the_verdict() => Says(true,
        Run(Stage(100), Stage(200, StageKind.Growth), Stage(300, StageKind.Growth, slowest: 2), Stage(300, StageKind.Deletion)),
        "growing to 300 nodes and 9,000 pods: missed", "the largest cluster that met the objectives had 200 nodes");

    [Fact]
    public void The_full_cluster_decides_the_verdict_and_the_filling_is_reported_beside_it()
    {
        Says(true, Run(Stage(100, slowest: 2), Stage(100, StageKind.Full)), "A meets", "filling to 100 nodes and 3,000 pods: missed");
        Says(false, Run(Stage(100), Stage(100, StageKind.Full, slowest: 2)), "A misses", "filling to 100 nodes and 3,000 pods: met");
    }

    [Fact]
    public void A_missed_filling_does_not_end_the_growth() => Says(true,
        Run(Stage(100, slowest: 2), Stage(100, StageKind.Full), Stage(200, StageKind.Growth)) with { LostLeases = 1 },
        "the largest cluster that met the objectives had 200 nodes", "lost its Lease 1 time");

    [Fact]
    public void Separate_runs_make_one_page_on_which_text_stays_text()
    {
        var folder = Directory.CreateTempSubdirectory();
        var sample = new Sample(10, "create", 100, 5, 5, Stage(1).Figures, [new Usage("<i>store", 100, 1)]);
        try
        {
            new OutputFolder(folder.FullName).Save("ours", Run(Stage(100)) with { Samples = [sample], Kill = new(5, "store 1") });
            var output = new OutputFolder(folder.FullName);
            output.Save("originals", new RunResult("<i>B", ["<i>v1"]) { Ending = "<i>" });

            var page = File.ReadAllText(output.Page);
            Assert.All(["A meets", "&lt;i&gt;B was not measured", "leader killed"], text => Assert.Contains(text, page));
            Assert.All(["<i>", "NaN", "Infinity"], text => Assert.DoesNotContain(text, page));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Theory]
    [InlineData("--node 5", "unknown flag: --node")]
    [InlineData("--nodes many", "--nodes")]
    [InlineData("--nodes 0", "--nodes")]
    [InlineData("--nodes 2 --pods 201", "--pods must be between 1 and 200")]
    [InlineData("--rate NaN", "--rate")]
    [InlineData("--time-limit 5", "--time-limit")]
    [InlineData("--skip create", "--skip")]
    [InlineData("--churn 0s", "--churn")]
    [InlineData("--save a --grow 5", "--save cannot be combined")]
    [InlineData("--load a --nodes 5000", "--load decides the size")]
    [InlineData("--load a --skip churn", "nothing to judge")]
    [InlineData("--save=", "--save and --load must not be empty")]
    [InlineData("--load=", "--save and --load must not be empty")]
    [InlineData("--only etcd", "--only")]
    [InlineData("--etcd /bin/etcd", "--kube-apiserver")]
    public void A_wrong_option_is_refused_by_name(string line, string expected)
    {
        var result = BenchmarkCommand.Read<ScaleOptions>("scale", line.Split(' '));

        Assert.Equal((null, 2), (result.Options, result.ExitCode));
        Assert.Contains(expected, result.Text);
    }

    [Theory]
    [InlineData("--rate 20", 4.958)]
    [InlineData("--nodes 100", 2)]
    [InlineData("--time-limit 30m", 0.5)]
    public void The_default_time_limit_is_enough_for_the_lowest_rate(string line, double hours) =>
        Assert.Equal(hours, BenchmarkCommand.Read<ScaleOptions>("scale", line.Split(' ')).Options!.TimeLimit.TotalHours, 3);

    private static void Says(bool isMet, RunResult run, params string[] texts)
    {
        var verdict = Verdict.Of(run);
        Assert.Equal(isMet, verdict.IsMet);
        Assert.All(texts, text => Assert.Contains(text, verdict.ToString()));
    }

    private static RunResult Run(params Stage[] stages) => new("A", []) { Stages = [.. stages] };

    private static Stage Stage(int nodes, StageKind kind = StageKind.Base, double slowest = 0.1, double seconds = 15) =>
        new(kind, nodes, nodes * 30)
        {
            IsComplete = true,
            HeldUpTo = 1234,
            PeakMegabytes = 3500,
            Phases =
                [new(Phase.Create, 3000) { Done = 3000, Seconds = seconds, IsComplete = true, Connections = nodes + 5, Watches = nodes }],
            Figures =
            [
                new(Measure.Call, "GET pods", 9, 0.1, 0.2), new(Measure.Call, "PUT leases", 9, 0.1, slowest),
                new(Measure.List, "LIST pods", 9, 1, 29), new(Measure.PodStart, "pods", 9, 1, 4),
                new(Measure.DeploymentStart, "pods", 9, 9, 99),
            ],
        };
}
