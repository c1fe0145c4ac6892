using System.Text.Json;
using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Kinds;
using MiniKube.Cli.Mk.Mysteries;
using MiniKube.Cli.Mk.Mysteries.Cases;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Mk.Tests;

public sealed class MysteryTests : IDisposable
{
    private static readonly string[] Nodes = ["node-1", "node-2", "node-3"];
    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory().FullName);

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    [Fact]
    public void There_are_twenty_in_three_grades_and_all_but_one_run_on_the_default_cluster()
    {
        Assert.Equal(20, MysteryCatalogue.All.DistinctBy(m => m.Name).Count());
        Assert.Equal(Enum.GetValues<Grade>(), MysteryCatalogue.All.Select(m => m.Grade).Distinct());
        var needs = Assert.Single(MysteryCatalogue.All.Select(m => ListedMystery.Of(m, null, MkKinds.Table).Needs).OfType<string>());
        Assert.Contains("mk up --layout kubeadm", needs, StringComparison.Ordinal);
    }

    [Fact]
    public void Nothing_that_is_shown_at_the_start_names_a_cause() => Assert.All(MysteryCatalogue.All, mystery => Assert.DoesNotMatch(
        @"(?i)[^-]selector|\bport|taint|kubelet|quota|probe|scheduler|permission|budget|webhook|finalizer|quorum|dns|policy|flag|disk|cert"
        + "|address|thrott|cpu", JsonSerializer.Serialize(MysteryView.Of(State(mystery.Name)), MysteryJson.Default.MysteryView)));

    [Fact]
    public void Hints_and_the_solution_are_shown_when_asked_for() => Assert.All(MysteryCatalogue.All, mystery =>
    {
        var (state, story) = (State(mystery.Name), mystery.Tell(Draw(1)));
        Assert.Equal(3, story.Hints.Count);
        Assert.Equal(2, MysteryView.Of(state with { Hints = 2 }).Hints.Count);
        var solution = MysteryView.Of(state with { IsRevealed = true }).SolutionText();
        Assert.NotEmpty(story.Repair);
        Assert.All(story.Repair, command => Assert.Contains(Installation.Hint(command), solution, StringComparison.Ordinal));
    });

    [Fact]
    public void A_seed_decides_the_names_and_the_victim()
    {
        Assert.Equivalent(Draw(7), Draw(7), strict: true);
        var casts = Enumerable.Range(-20, 40).Append(int.MinValue).Select(seed => Draw(seed)).ToList();
        Assert.Equal(3, casts.DistinctBy(c => c.Node).Count());
        Assert.Equal(3, casts.DistinctBy(c => c.Stores[0]).Count());
        Assert.All(casts, cast => Assert.Matches(@"^[a-z]+-\d{3}$", cast.Namespace));
    }

    [Fact]
    public void The_namespaces_of_the_user_are_avoided()
    {
        Assert.NotEqual(Draw(7).Namespace, Draw(7, Draw(7).Namespace).Namespace);
        Assert.NotEqual(Draw(7).Staging, Draw(7, Draw(7).Staging).Staging);
    }

    [Fact]
    public void No_kubelet_is_stopped_under_a_pod_of_the_user()
    {
        var nodes = Nodes.Select(name => new Node { Metadata = new() { Name = name } }).ToList();
        Pod[] pods = [On("node-1", "default", "web"), On("node-2", "kube-system", "web"), On("node-3", "kube-system", "a/mk-addons:1")];

        Assert.Same(nodes[2], Assert.Single(new StoppedKubelet().Victims(nodes, pods.ToLookup(p => p.Spec!.NodeName))));

        static Pod On(string node, string ns, string image) => new()
        {
            Metadata = new() { Name = "pod", Namespace = ns },
            Spec = new() { NodeName = node, Containers = [new() { Name = "main", Image = image }] },
        };
    }

    [Fact]
    public void Hiding_a_workload_is_not_a_repair()
    {
        var app = Workloads.Web("cart", 2, "sleep 9").On("node-1");

        Assert.Null(Workloads.Compare(app, app with { Spec = app.Spec! with { Replicas = 3 } }));
        Assert.Equal(Reasons.Removed, Workloads.Compare(app, null));
        Assert.Equal(Reasons.Removed, Workloads.Compare(app, app with { Spec = app.Spec with { Replicas = 0 } }));
        Assert.Equal(Reasons.Removed, Workloads.Compare(app, app.On("node-2")));
        Assert.Equal(Reasons.Removed, Workloads.Compare(app, app.WithContainer(c => c with { Command = null })));
        Assert.Equal(Reasons.Weakened, Workloads.Compare(app, app.WithContainer(c => c with { ReadinessProbe = null })));
        Assert.Equal(Reasons.Weakened, Workloads.Compare(app, app.WithCpu(0)));
        Assert.Equal(Reasons.Cause, Workloads.Compare(app, app.WithPod(p => p with { NodeName = "node-1" })));
    }

    [Theory]
    [InlineData("{httpGet: {port: 8080}, initialDelaySeconds: 30}", true)]
    [InlineData("{httpGet: {port: 8080}, failureThreshold: 2147483647}", false)]
    [InlineData("{exec: {command: ['true']}}", false)]
    public void A_probe_must_still_be_able_to_fail(string probe, bool detects) =>
        Assert.Equal(detects, EarlyLivenessProbe.Detects(Workloads.Parse<Container>("livenessProbe: " + probe).LivenessProbe));

    [Fact]
    public void The_first_format_of_the_record_is_read()
    {
        Record("""
            {"name":"launch-day","seed":5,"started":"2027-01-01T00:00:00+00:00","isPlayable":true,"hints":2,"cast":{"namespace":"books-100",
             "app":"cart","ticket":100,"node":"node-2","stores":["store-1"],"controlPlane":["apiserver-1"],"root":"/var/lib/mk"}}
            """);

        Assert.True(MysteryState.Require(_paths) is { Name: "launch-day", Hints: 2, Cast: { Namespace: "books-100", Node: "node-2" } });
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("""{"name":"launch-day","seed":5,"started":"2027-01-01T00:00:00+00:00","cast":null}""")]
    public void A_damaged_record_is_reported(string text)
    {
        Record(text);

        Assert.Contains("damaged", Assert.Throws<CommandException>(() => MysteryState.Require(_paths)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Commands_say_what_to_do_instead()
    {
        await RefusedAsync("mystery status", "mk mystery start");
        State("launch-day").Save(_paths);
        await RefusedAsync("mystery status", "mk mystery end");
        await RefusedAsync("doctor", "mk doctor --spoil");
        await SaveAsync(new ClusterSpec());
        await RefusedAsync("chaos", "mk mystery end");
        await SaveAsync(new ClusterSpec { ContainerNetwork = "10.90.0" });
        await RefusedAsync("mystery start", "need a cluster of `mk up`");
        Assert.Contains("mk mystery list", Assert.Throws<CommandException>(() => MysteryCatalogue.Find("")).Message,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("x")]
    [InlineData("99999999999")]
    public void A_seed_must_be_a_number(string seed) => Assert.StartsWith("--seed must be a whole number",
        Assert.Single(CommandTree.Build(TimeProvider.System, MkKinds.Table).Parse(["mystery", "start", "--seed", seed]).Errors).Message,
        StringComparison.Ordinal);

    private async Task RefusedAsync(string command, string advice)
    {
        var parsed = CommandTree.Build(TimeProvider.System, MkKinds.Table).Parse([.. command.Split(' '), "--state", _paths.Root]);
        var error = await Assert.ThrowsAsync<CommandException>(() =>
        {
            Admission.CheckCluster(parsed);
            return parsed.InvokeAsync(new() { EnableDefaultExceptionHandler = false });
        });
        Assert.Contains(advice, error.Message, StringComparison.Ordinal);
    }

    private Task SaveAsync(ClusterSpec spec) =>
        File.WriteAllTextAsync(_paths.SpecFile, JsonSerializer.Serialize(spec, JsonSerializerOptions.Web));

    private void Record(string text) =>
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(MysteryState.Folder(_paths)).FullName, "state.json"), text);

    private MysteryState State(string name) => new(name, 1, Draw(1), DateTimeOffset.UnixEpoch);

    private Cast Draw(int seed, params string[] namespaces) =>
        Cast.Draw(seed, Nodes, namespaces, MkCluster.Of(new ClusterSpec(), _paths, TimeProvider.System));
}
