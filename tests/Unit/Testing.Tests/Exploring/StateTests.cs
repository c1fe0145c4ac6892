using MiniKube.Testing.Exploring;

namespace MiniKube.Testing.Tests.Exploring;

public sealed class StateTests
{
    private const string Workload = """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        spec:
          replicas: 3
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec: {containers: [{name: web, image: IMAGE}], terminationGracePeriodSeconds: 0}
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: web}
        spec: {type: NodePort, selector: {app: web}, ports: [{port: 80}]}
        ---
        apiVersion: v1
        kind: Secret
        metadata: {name: web}
        stringData: {password: hunter2}
        """;

    private static readonly HashSet<NoisyField> NoNoise = [];

    [Fact]
    public async Task Clusters_that_got_to_the_same_state_in_different_ways_do_not_differ()
    {
        await using var first = await TestCluster.StartAsync(Clusters.Whole with { Nodes = 2 });
        await using var second = await TestCluster.StartAsync(Clusters.Whole with { Nodes = 2 });
        await Task.WhenAll(DeployAsync(first, "new"), DeployAsync(second, "old", "new"));
        var expected = await StateAsync(first);
        Assert.Empty((await StateAsync(second)).DifferencesFrom(expected, NoNoise));

        await second.PatchAsync("secret/web", """{"stringData":{"password":"hunter3"}}""");
        await second.PatchAsync("service/web", """{"metadata":{"labels":{"tier":"front"}}}""");
        await second.DeleteAsync("configmap/pods");

        Assert.Collection((await StateAsync(second)).DifferencesFrom(expected, NoNoise),
            line => Assert.Equal("configmaps default/pods is missing", line),
            line => Assert.Matches(@"^secrets default/web: data\.password is <secret \w{6}>, expected <secret \w{6}>$", line),
            line => Assert.Equal("services default/web: metadata.labels.tier is \"front\", expected nothing", line));
        string[] ignore = ["configmaps/p*", "secrets:data", "*:metadata.labels.t*"];
        Assert.Empty((await StateAsync(second, ignore)).DifferencesFrom(await StateAsync(first, ignore), NoNoise));
    }

    [Fact]
    public void Of_objects_with_one_name_the_most_similar_are_compared()
    {
        State Pods(params string[] images) =>
            new([.. images.Select(image => new ObjectState("pods", "default", "a-*", new() { ["image"] = image }))]);

        Assert.Empty(Pods("1", "2").DifferencesFrom(Pods("2", "1"), NoNoise));
        Assert.Equal(["pods default/a-*: found 2, expected 1"], Pods("1", "2").DifferencesFrom(Pods("2"), NoNoise));
        Assert.Equal(["pods default/a-*: image is 3, expected 1"], Pods("2", "3").DifferencesFrom(Pods("1", "2"), NoNoise));
    }

    [Fact]
    public void A_random_key_is_learned_as_noise()
    {
        State With(string path) => new([new ObjectState("widgets", "", "a", new() { [path] = "1" })]);

        var expected = new Expectation(With("status.members[m-3fa9c].up")).Learn(With("status.members[m-77b01].up"));

        Assert.Empty(expected.DifferencesOf(With("status.members[m-c0de5].up")));
        Assert.NotEmpty(expected.DifferencesOf(With("status.ready")));
    }

    [Theory]
    [InlineData("a hunter\"2, b", "a <secret>, b")]
    [InlineData("hunter\\\"2 hunter%222 aHVudGVyIjI=", "<secret> <secret> <secret>")]
    [InlineData("true hunter", "true hunter")]
    public void The_values_of_secrets_are_hidden_in_their_usual_forms(string text, string hidden)
    {
        var secrets = new SecretValues();
        secrets.AddText("hunter\"2");
        secrets.AddText("true");

        Assert.Equal(hidden, secrets.Hide(text));
    }

    [Fact]
    public async Task The_history_has_the_values_of_deleted_secrets_also_as_they_are_masked()
    {
        await using var cluster = await Clusters.StartBareAsync();
        await cluster.ApplyAsync("{apiVersion: v1, kind: Secret, metadata: {name: gone}, stringData: {url: 'hunter2@10.0.0.5/db'}}");
        await cluster.DeleteAsync("secret/gone");
        var secrets = new SecretValues();

        (await new Observer(cluster.Api, []).HistoryAsync([], 0, default)).Secrets.ForEach(secrets.Add);

        Assert.Equal("<secret> <secret>", secrets.Hide("hunter2@10.0.0.5/db hunter2@<address>/db"));
    }

    [Fact]
    public void Between_steps_only_the_objects_that_vary_are_left_out()
    {
        State With(params string[] names) => new([.. names.Select(name => new ObjectState("pods", "", name, []))]);

        Assert.Equal(["pods a is missing"], new Expectation(With("a", "b")).Tolerate(With("a")).DifferencesOf(With()));
    }

    private static async Task<State> StateAsync(TestCluster cluster, params string[] ignore) =>
        new(await new Observer(cluster.Api, ignore).ObjectsAsync([], null, 0, default));

    /// <summary>Ends with a ConfigMap that mentions a pod's name, UID, node, address and time.</summary>
    private static async Task DeployAsync(TestCluster cluster, params string[] images)
    {
        foreach (var image in images)
        {
            await cluster.ApplyAsync(Workload.Replace("IMAGE", image, StringComparison.Ordinal));
            await cluster.WaitForListAsync("pods", pods => pods.Count == 3 && pods.All(pod =>
                (string?)pod["spec"]!["containers"]![0]!["image"] == image && (string?)pod["status"]!["phase"] == "Running"));
            await cluster.WaitForAsync("deployment/web", web => (int?)web["status"]!["availableReplicas"] == 3
                && web["status"]!.ToJsonString().Contains("NewReplicaSetAvailable", StringComparison.Ordinal));
        }

        var pod = (await cluster.ListAsync("pods"))[0];
        var (metadata, status) = (pod["metadata"]!, pod["status"]!);
        var text = $"{metadata["name"]}.web {metadata["uid"]} {pod["spec"]!["nodeName"]} {status["podIP"]}:80 {status["startTime"]}";
        await cluster.ApplyAsync($"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: pods\ndata:\n  first: '{text}'");
        await cluster.WaitForRestAsync();
    }
}
