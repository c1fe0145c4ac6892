using Databases;
using k8s;
using k8s.Models;

namespace MiniKube.Testing.Tests.Exploring;

/// <summary>Races without faults, records that are no damage, and what a restart repairs. The operators react to the ConfigMap "wish".
/// </summary>
public sealed class VerdictTests(BareCluster shared) : IClassFixture<BareCluster>
{
    private const string Error = "error at create configmaps default/result";

    private static readonly ExploreOptions Options = new()
    {
        Only = Error,
        Patience = TimeSpan.FromSeconds(1),
        Timeout = TimeSpan.FromMinutes(5),
    };

    private int _starts;

    /// <param name="start">Counts the starts of all operators of the test, from 1.</param>
    private delegate Task React(IKubernetes client, int start);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_word_that_differs_without_faults_is_a_finding_and_the_rarer_one_is_wrong(int loser)
    {
        var result = await ExploreAsync((client, start) => CreateAsync(client, "result", start == loser ? "Pending" : "Running"));

        var finding = Assert.Single(result.Findings);
        Assert.Equal(["without faults"], finding.Faults);
        Assert.Equal("configmaps default/result: data.state is \"Pending\", expected \"Running\"", finding.Problem);
        Assert.Equal([Error], result.Faults);
    }

    [Fact]
    public async Task A_race_that_shows_only_in_a_later_run_is_not_blamed_on_the_fault()
    {
        var result = await ExploreAsync((client, start) => CreateAsync(client, "result", start <= 2 ? "Running" : "Pending"));

        Assert.Equal(["without faults"], Assert.Single(result.Findings).Faults);
    }

    [Fact]
    public async Task An_object_that_only_some_runs_make_is_a_finding()
    {
        var result = await ExploreAsync(async (client, start) =>
        {
            await CreateAsync(client, "result", "done");
            if (start > 1) await CreateAsync(client, "second", "done");
        });

        Assert.Equal("configmaps default/second is missing", Assert.Single(result.Findings).Problem);
    }

    [Fact]
    public async Task Two_names_that_runs_repeat_are_not_taken_for_random_ones()
    {
        var result = await ExploreAsync(async (client, start) =>
        {
            await CreateAsync(client, "result", "done");
            await CreateAsync(client, start == 1 ? "db-standby" : "db-primary", "done");
        });

        Assert.Equal("configmaps default/db-primary is missing\nconfigmaps default/db-standby should not exist",
            Assert.Single(result.Findings).Problem);
    }

    [Fact]
    public async Task Damage_heals_only_if_it_heals_after_each_of_its_faults()
    {
        var options = Options with { MoreOnly = ["lost response to create configmaps default/begun"] };

        var result = await ExploreAsync(async (client, _) =>
        {
            var existing = (await client.CoreV1.ListNamespacedConfigMapAsync("default")).Items;
            if (existing.Any(map => map.Name() == "begun") && !existing.Any(map => map.Name() == "result"))
            {
                var secrets = await client.CoreV1.ListNamespacedSecretAsync("default");
                if (secrets.Items.Count == 0) await CreateAsync(client, "result", "done");
            }
            else if ((await Task.WhenAny(CreateAsync(client, "begun", "yes"))).IsCompletedSuccessfully
                && !(await Task.WhenAny(CreateAsync(client, "result", "done"))).IsCompletedSuccessfully)
            {
                await client.CoreV1.CreateNamespacedSecretAsync(new() { Metadata = new() { Name = "given-up" } }, "default");
            }
        }, options with { Ignore = ["secrets"] });

        var finding = Assert.Single(result.Findings);
        Assert.Equal((2, Error, false), (finding.Faults.Count, finding.Faults[0], finding.Heals));
    }

    [Fact]
    public async Task Random_words_are_still_noise()
    {
        var result = await ExploreAsync((client, start) => CreateAsync(client, "result", $"brave-{(char)('a' + start)}nt"));

        result.ThrowIfFound();
        Assert.Equal(["configmaps default/result: data.state"], result.Noise);
    }

    [Fact]
    public async Task The_records_of_a_framework_are_no_damage()
    {
        var result = await ExploreAsync(async (client, _) =>
        {
            if ((await Task.WhenAny(CreateAsync(client, "result", "done"))).IsCompletedSuccessfully) return;
            await CreateAsync(client, "result", "done", new()
            {
                ["kubectl.kubernetes.io/last-applied-configuration"] = "{}",
                ["kopf.zalando.org/last-handled-configuration"] = "{}",
                ["shop.example.com/create_fn"] = """{"started":"2026-01-01T00:00:00","retries":1,"success":false}""",
            });
        });

        result.ThrowIfFound();
        Assert.Empty(result.NotFired);
    }

    [Theory]
    [InlineData(true, "A restart of the operator repairs it.")]
    [InlineData(false, "A restart of the operator does not repair it.")]
    public async Task A_finding_says_whether_a_restart_repairs_it(bool resyncs, string expected)
    {
        var result = await ExploreAsync(async (client, _) =>
        {
            var isFirst = (await Task.WhenAny(CreateAsync(client, "begun", "yes"))).IsCompletedSuccessfully;
            if (isFirst || resyncs) await Task.WhenAny(CreateAsync(client, "result", "done"));
        });

        var finding = Assert.Single(result.Findings);
        Assert.Equal("configmaps default/result is missing", finding.Problem);
        Assert.Contains(expected, finding.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("operator: create configmaps default/result", finding.LastWrites);
    }

    [Fact]
    public async Task Missing_objects_come_first_and_what_they_own_is_folded()
    {
        var result = await ExploreAsync(async (client, _) =>
        {
            var creation = await Task.WhenAny(CreateAsync(client, "result", "done"));
            await CreateAsync(client, "first", creation.IsCompletedSuccessfully ? "done" : "failed");
            if (!creation.IsCompletedSuccessfully) return;

            var owner = new V1OwnerReference { ApiVersion = "v1", Kind = "ConfigMap", Name = "result", Uid = (await creation).Uid() };
            owner.Controller = true;
            var secret = new V1Secret { Metadata = new() { Name = "a", OwnerReferences = [owner] } };
            await client.CoreV1.CreateNamespacedSecretAsync(secret, "default");
        });

        Assert.Equal(
        [
            "configmaps default/result is missing, along with the secrets below it",
            "configmaps default/first: data.state is \"failed\", expected \"done\"",
        ], Assert.Single(result.Findings).Problem.Split('\n'));
    }

    private static Task<V1ConfigMap> CreateAsync(IKubernetes client, string name, string state, Dictionary<string, string>? notes = null) =>
        client.CoreV1.CreateNamespacedConfigMapAsync(new()
        {
            Metadata = new() { Name = name, Annotations = notes },
            Data = new Dictionary<string, string> { ["state"] = state },
        }, "default");

    private static async Task ScenarioAsync(TestCluster cluster, CancellationToken cancellationToken) =>
        await cluster.ApplyAsync("{apiVersion: v1, kind: ConfigMap, metadata: {name: wish}}", cancellationToken: cancellationToken);

    private Task<ExploreResult> ExploreAsync(React react, ExploreOptions? options = null) =>
        shared.Cluster.ExploreAsync(Operator(react), ScenarioAsync, options ?? Options);

    /// <summary>It reacts once after each start. An error ends it.</summary>
    private TestOperator Operator(React react) => TestOperator.InProcess(async (kubeconfig, stop) =>
    {
        var start = Interlocked.Increment(ref _starts);
        using var client = new Kubernetes(KubernetesClientConfiguration.BuildConfigFromConfigFile(kubeconfig));
        var wished = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var watching = new Informer<V1ConfigMap>(client, "", "configmaps", "default").RunAsync((_, _) => wished.TrySetResult(), stop);
        await wished.Task.WaitAsync(stop);
        await react(client, start);
        await watching;
    });
}
