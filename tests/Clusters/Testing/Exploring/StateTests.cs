using MiniKube.Testing.Comparing;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Reporting;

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

        Assert.Collection((await StateAsync(second)).DifferencesFrom(expected, NoNoise).Lines(),
            line => Assert.Equal("configmaps default/pods is missing", line),
            line => Assert.Matches(@"^secrets default/web: data\.password is <secret \w{6}>, expected <secret \w{6}>$", line),
            line => Assert.Equal("services default/web: metadata.labels.tier is \"front\", expected nothing", line));
        string[] ignore = ["configmaps/p*", "secrets:data", "*:metadata.labels.t*"];
        Assert.Empty((await StateAsync(second, ignore)).DifferencesFrom(await StateAsync(first, ignore), NoNoise));
    }

    [Fact]
    public async Task The_history_has_the_values_of_deleted_secrets_also_as_they_are_masked()
    {
        await using var cluster = await Clusters.StartBareAsync();
        await cluster.ApplyAsync("{apiVersion: v1, kind: Secret, metadata: {name: gone}, stringData: {url: 'hunter2@10.0.0.5/db'}}");
        await cluster.DeleteAsync("secret/gone");
        var secrets = new SecretValues();

        secrets.AddAll((await new Observer(cluster.Api, []).HistoryAsync([], 0, default)).Secrets);

        Assert.Equal("<secret> <secret>", secrets.Hide("hunter2@10.0.0.5/db hunter2@<address>/db"));
    }

    [Fact]
    public async Task A_rule_ignores_the_identity()
    {
        await using var cluster = await TestCluster.StartAsync(Clusters.Bare);

        var objects = await new Observer(cluster.Api, ["namespaces/default:metadata.uid"]).ObjectsAsync([], "operator", 0, default);

        Assert.Equal("namespaces default", Assert.Single(objects, item => item.Origin is null).Id);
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
