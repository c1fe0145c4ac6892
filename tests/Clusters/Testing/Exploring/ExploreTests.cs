using Databases;
using k8s;
using k8s.Models;
using MiniKube.Testing.Runs;

namespace MiniKube.Testing.Tests.Exploring;

/// <summary>Tiny operators that make something for the ConfigMap "wish". The example in deploy/examples/operator has whole searches.
/// </summary>
public sealed class ExploreTests(BareCluster shared) : IClassFixture<BareCluster>
{
    private const string Crash = "crash after create secrets default/a";

    private static readonly ExploreOptions Options = new() { Patience = TimeSpan.FromSeconds(2), Timeout = TimeSpan.FromMinutes(5) };

    private delegate Task Reconcile(IKubernetes client, CancellationToken cancellationToken);

    [Fact]
    public async Task Random_names_and_values_are_learned_and_an_operator_that_throws_is_restarted()
    {
        var result = await ExploreAsync(Options with { Only = "error at *" }, async (client, stop) =>
        {
            if (!await ExistsAsync(client, stop)) await CreateAsync(client, $"a-{Guid.NewGuid():N}", stop);
        });

        result.ThrowIfFound();
        Assert.Equal(["error at create secrets default/*", "error at list configmaps default", "error at list secrets default"],
            result.Faults);
        Assert.Equal(["secrets default/a-*: data.random"], result.Noise);
        Assert.Empty(result.NotFired);
        Assert.StartsWith("The operator ended by itself in the run with \"error at create secrets default/*\" and 1 other: (threw ",
            Assert.Single(result.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_operator_that_loops_after_a_crash_is_reported_with_the_line_that_repeats_it()
    {
        var result = await ExploreAsync(Options with { Only = Crash }, async (client, stop) =>
        {
            if (!await ExistsAsync(client, stop)) await CreateAsync(client, "a", stop);
            else while (!stop.IsCancellationRequested) await Task.WhenAny(CreateAsync(client, "Not a name", stop));
        });

        var finding = Assert.Single(result.Findings);
        Assert.Equal((FindingKind.NeverAtRest, $"Only = \"{Crash}\","), (finding.Kind, finding.Repeat));
        Assert.Contains("operator: create secrets default/Not a name, refused with 422", finding.Problem, StringComparison.Ordinal);
        Assert.Contains(finding.Repeat, Assert.Throws<TestClusterException>(result.ThrowIfFound).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_duplicate_from_a_late_retry_is_found_in_a_resource_that_the_scenario_defines()
    {
        var retrying = Operator(async (client, stop) =>
        {
            var database = new Database { Metadata = new() { GenerateName = "a-" } };
            while (!(await Task.WhenAny(client.CustomObjects.CreateNamespacedCustomObjectAsync(database, "example.com", "v1", "default",
                "databases", cancellationToken: stop))).IsCompletedSuccessfully)
                await Task.Delay(TimeSpan.FromSeconds(1), stop);
        });

        var result = await shared.Cluster.ExploreAsync(retrying, async (cluster, stop) =>
        {
            await cluster.ApplyAsync("config/crd.yaml", cancellationToken: stop);
            await cluster.ApplyAsync("config/directory.yaml", cancellationToken: stop);
            await cluster.WaitForListAsync("databases", databases => databases.Count > 0, cancellationToken: stop);
        }, Options with { Only = "lost response *", Patience = TimeSpan.FromSeconds(3) });

        Assert.Equal("databases.example.com default/a-*: found 2, expected 1", Assert.Single(result.Findings).Problem);
    }

    [Fact]
    public async Task The_check_sees_what_is_ignored()
    {
        var options = Options with
        {
            Only = Crash,
            Ignore = ["secrets/b"],
            Check = (cluster, stop) => cluster.GetAsync("secret/b", cancellationToken: stop),
        };

        var result = await ExploreAsync(options, async (client, stop) =>
        {
            if (await ExistsAsync(client, stop)) return;
            await CreateAsync(client, "a", stop);
            await CreateAsync(client, "b", stop);
        });

        var finding = Assert.Single(result.Findings);
        Assert.Equal((FindingKind.CheckFailed, "TestClusterException: secrets \"b\" not found"), (finding.Kind, finding.Problem));
        Assert.Equal("operator: create secrets default/a", finding.LastWrites[^1]);
    }

    [Fact]
    public async Task Runs_without_faults_that_each_make_another_object_cannot_be_compared()
    {
        var runs = 0;

        var error = await Assert.ThrowsAsync<TestClusterException>(() =>
            ExploreAsync(Options, (client, stop) => CreateAsync(client, $"{(char)('a' + Interlocked.Increment(ref runs))}", stop)));

        Assert.StartsWith("Two runs without faults end differently.", error.Message, StringComparison.Ordinal);
        Assert.Matches("secrets default/. is missing", error.Message);
    }

    [Fact]
    public async Task An_operator_must_write()
    {
        var error = await Assert.ThrowsAsync<TestClusterException>(() => shared.Cluster.ExploreAsync(
            Operator((_, _) => Task.CompletedTask), (cluster, stop) => cluster.WaitForRestAsync(cancellationToken: stop), Options));

        Assert.StartsWith("The operator changes nothing", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_scenario_must_pass_without_faults()
    {
        var error = await Assert.ThrowsAsync<TestClusterException>(() => shared.Cluster.ExploreAsync(
            Operator((_, _) => Task.CompletedTask), (_, _) => throw new InvalidOperationException("no"), Options));

        Assert.Equal("The scenario fails even without faults: InvalidOperationException: no", error.Message);
    }

    [Fact]
    public async Task A_program_that_does_not_start_is_shown_with_its_output()
    {
        var program = TestOperator.FromCommand("sh", "-c", "test -s \"$KUBECONFIG\" && echo no licence >&2; exit 3");

        var error = await Assert.ThrowsAsync<TestClusterException>(() => shared.Cluster.ExploreAsync(program, ScenarioAsync, Options));

        Assert.StartsWith("The operator keeps ending", error.Message, StringComparison.Ordinal);
        Assert.Contains("no licence\n  (exit code 3)", error.Message, StringComparison.Ordinal);
        Assert.Contains("killed.\n  (exit code 3) no licence\n", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_program_is_killed_with_its_children()
    {
        using var stop = new CancellationTokenSource();
        var child = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        var running = Launcher.OfCommand("operator", "none", _ => new("sh", ["-c", "sleep 600 & echo $!; wait"]))
            .RunAsync(line => child.TrySetResult(line), stop.Token);
        var command = $"/proc/{await child.Task}/cmdline";

        await stop.CancelAsync();
        await running;

        // A process that has ended has no command line, even before it is reaped.
        Assert.Empty(await File.ReadAllTextAsync(command).ContinueWith(read => read.IsFaulted ? "" : read.Result, TaskScheduler.Default));
    }

    private static async Task ScenarioAsync(TestCluster cluster, CancellationToken cancellationToken)
    {
        await cluster.ApplyAsync("{apiVersion: v1, kind: ConfigMap, metadata: {name: wish}}", cancellationToken: cancellationToken);
        await cluster.WaitForListAsync("secrets", secrets => secrets.Count > 0, cancellationToken: cancellationToken);
    }

    /// <summary>Reconciles once, as soon as the wish exists. An error ends it.</summary>
    private static TestOperator Operator(Reconcile reconcile) => TestOperator.InProcess(async (kubeconfig, stop) =>
    {
        using var client = new Kubernetes(KubernetesClientConfiguration.BuildConfigFromConfigFile(kubeconfig));
        var wished = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var watching = new Informer<V1ConfigMap>(client, "", "configmaps", "default").RunAsync((_, _) => wished.TrySetResult(), stop);
        await wished.Task.WaitAsync(stop);
        await reconcile(client, stop);
        await watching;
    });

    private static async Task<bool> ExistsAsync(IKubernetes client, CancellationToken cancellationToken) =>
        (await client.CoreV1.ListNamespacedSecretAsync("default", cancellationToken: cancellationToken)).Items.Count > 0;

    private static async Task CreateAsync(IKubernetes client, string name, CancellationToken cancellationToken)
    {
        var data = new Dictionary<string, string> { ["random"] = Guid.NewGuid().ToString("N") };
        await client.CoreV1.CreateNamespacedSecretAsync(new() { Metadata = new() { Name = name }, StringData = data }, "default",
            cancellationToken: cancellationToken);
    }

    private Task<ExploreResult> ExploreAsync(ExploreOptions options, Reconcile reconcile) =>
        shared.Cluster.ExploreAsync(Operator(reconcile), ScenarioAsync, options);
}
