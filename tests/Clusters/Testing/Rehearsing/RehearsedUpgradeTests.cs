using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Simulated;
using static MiniKube.Testing.Tests.Rehearsing.Dump;

namespace MiniKube.Testing.Tests.Rehearsing;

/// <summary>Drains of all nodes. Where a test applies a change, it follows the advice of the first rehearsal.</summary>
public sealed class RehearsedUpgradeTests
{
    private const string ExemptsItself = "objectSelector: {matchExpressions: [{key: app, operator: NotIn, values: [policy]}]},";

    [Fact]
    public async Task A_drain_waits_for_new_pods_only_if_a_budget_makes_it()
    {
        var dump = new Dump { StartSeconds = 30 }.Set("ReplicaSet", "slow", "n1 n2");
        dump.StartSeconds = 0;
        dump.Set("StatefulSet", "quick", "n1 n2", Apart("quick"));

        var verdicts = await dump.UpgradeAsync();

        Assert.Equal(["quick: unharmed ()", "slow: down until a new pod has started (no budget)"], Lines(verdicts));
        Assert.StartsWith("Its pods took 30 seconds to start", verdicts["slow"].Reason, StringComparison.Ordinal);
        Assert.Equal("Give it a PodDisruptionBudget with maxUnavailable: 1.", verdicts["slow"].Advice);

        dump.Changes.Add(Budget("slow", "maxUnavailable: 1"));
        Assert.Equal(Harm.Unharmed, (await dump.UpgradeAsync())["slow"].Harm);
    }

    [Fact]
    public async Task A_strict_budget_blocks_until_it_has_a_spare_pod_or_lets_unready_pods_go()
    {
        var dump = new Dump().Set("ReplicaSet", "single", "n1").Add(Budget("single", "maxUnavailable: 0"))
            .Set("ReplicaSet", "crashing", "n1 n2", isReady: false).Add(Budget("crashing", "maxUnavailable: 1"));

        var verdicts = await dump.UpgradeAsync();

        Assert.All(verdicts.Values, verdict => Assert.Equal(Harm.BlocksDrain, verdict.Harm));
        Assert.Equal("Run two replicas, and give the budget maxUnavailable: 1.", verdicts["single"].Advice);
        Assert.Contains("unhealthyPodEvictionPolicy: AlwaysAllow", verdicts["crashing"].Advice, StringComparison.Ordinal);
        Assert.Equal([new UnreadyWorkload("ReplicaSet shop/crashing", 0, 2, IsDown: true)], dump.Start.Unready);

        dump.Changes.Add("{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: single, namespace: shop}, spec: {replicas: 2} }");
        dump.Changes.Add(Budget("single", "maxUnavailable: 1"));
        dump.Changes.Add(Budget("crashing", "maxUnavailable: 1, unhealthyPodEvictionPolicy: AlwaysAllow"));
        Assert.Equal(["crashing: not judged (None of its pods was ready before the fault)", "single: unharmed ()"],
            Lines(await dump.UpgradeAsync()));
    }

    [Fact]
    public async Task The_budget_of_an_operator_blocks_if_it_allows_no_eviction_and_not_because_the_copy_lacks_the_operator()
    {
        var dump = new Dump().Pod("Cluster", "db", 0, "n1", Spec()).Add(Budget("db", "minAvailable: 1"))
            .Pod("Cluster", "queue", 0, "n1", Spec()).Pod("Cluster", "queue", 1, "n2", Spec()).Add(Budget("queue", "maxUnavailable: 1"));

        var verdicts = await dump.UpgradeAsync();

        Assert.Equal((Harm.BlocksDrain, "The budget shop/db allows no eviction"), (verdicts["db"].Harm, verdicts["db"].Cause));
        Assert.Equal((Harm.NotJudged, null), (verdicts["queue"].Harm, verdicts["queue"].Category));
    }

    [Theory]
    [InlineData("ReadWriteOnce", "web: blocks the drain (budget)")]
    [InlineData("ReadWriteMany", "web: unharmed ()")]
    public async Task A_budget_waits_forever_for_a_pod_whose_disk_another_pod_holds(string mode, string expected)
    {
        var dump = new Dump().Set("ReplicaSet", "web", "n1 n1", WithDisk).Disk(mode).Add(Budget("web", "minAvailable: 1"));

        Assert.Equal([expected], Lines(await dump.UpgradeAsync()));
    }

    [Fact]
    public async Task A_second_replica_on_one_disk_is_not_advised_and_does_not_help()
    {
        var dump = new Dump().Set("ReplicaSet", "wiki", "n1", WithDisk).Disk();
        Assert.StartsWith("A second replica could not attach its disk", (await dump.UpgradeAsync())["wiki"].Advice,
            StringComparison.Ordinal);

        dump.Changes.Add("{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: wiki, namespace: shop}, spec: {replicas: 2} }");
        Assert.Equal(Harm.Outage, (await dump.UpgradeAsync())["wiki"].Harm);
    }

    [Fact]
    public async Task A_pod_that_returns_to_its_node_or_that_Karpenter_protects_stops_the_upgrade()
    {
        var dump = new Dump(labels: "karpenter.sh/nodepool: default,")
            .Set("ReplicaSet", "returning", "n1", Spec(more: "tolerations: [{operator: Exists}],"));
        dump.Annotations = "karpenter.sh/do-not-disrupt: 'true'";
        dump.Set("ReplicaSet", "protected", "n1 n2");

        Assert.Equal(["protected: blocks the drain (do-not-disrupt)", "returning: blocks the drain (returns to the node)"],
            Lines(await dump.UpgradeAsync()));
    }

    [Theory]
    [InlineData("n1")]
    [InlineData("n1 n2")]
    [InlineData("n1 n1")]
    public async Task A_webhook_that_needs_itself_leaves_no_pod_in_the_cluster(string nodes)
    {
        var dump = new Dump().Set("ReplicaSet", "policy", nodes).Webhook().Set("ReplicaSet", "web", "n2 n3");

        var verdicts = await dump.UpgradeAsync();

        Assert.Equal(["policy: down until somebody acts (webhook)", "web: down until somebody acts (webhook)"], Lines(verdicts));
        Assert.Equal(CauseCategory.AffectsCluster, verdicts["policy"].Category);
        Assert.Equal(verdicts["policy"].Cause, verdicts["web"].Cause);
    }

    [Fact]
    public async Task A_pod_that_is_evicted_while_it_starts_never_answers_a_request_that_still_sees_it()
    {
        var dump = new Dump().Set("ReplicaSet", "policy", "n1 n2").Webhook().Set("ReplicaSet", "web", "n2 n3");
        Pod? replacement = null;
        List<bool> hasStarted = [];
        dump.Observe = copy =>
        {
            replacement ??= copy.Volumes!.PodsByNode["n3"].FirstOrDefault(pod => pod.Labels["app"] == "policy");
            if (replacement is not null) hasStarted.Add(copy.Webhooks.HasStarted(replacement));
        };

        await dump.UpgradeAsync();

        Assert.Equal([false, false, false], hasStarted);
    }

    [Theory]
    [InlineData("n1", ExemptsItself, "maxUnavailable: 1", Harm.Outage, CauseCategory.AffectsCluster)]
    [InlineData("n1", "failurePolicy: Ignore,", "maxUnavailable: 1", Harm.Outage, CauseCategory.SingleReplica)]
    [InlineData("n1 n2", "", "minAvailable: 1", Harm.Unharmed, null)]
    public async Task A_webhook_that_comes_back_only_delays_new_pods(string nodes, string more, string rule, Harm harm,
        CauseCategory? category)
    {
        var dump = new Dump().Set("ReplicaSet", "policy", nodes).Webhook(more).Add(Budget("policy", rule))
            .Set("ReplicaSet", "web", "n1 n1").Add(Budget("web", "minAvailable: 1"));

        var verdicts = await dump.UpgradeAsync();

        Assert.Equal((harm, category), (verdicts["policy"].Harm, verdicts["policy"].Category));
        Assert.Equal(Harm.Unharmed, verdicts["web"].Harm);
    }

    [Fact]
    public async Task An_operator_tries_again_when_the_webhook_is_back()
    {
        var dump = new Dump().Set("ReplicaSet", "policy", "n1").Webhook(ExemptsItself).Pod("Cluster", "db", 0, "n1", Spec());

        Assert.Equal("down until its operator acts", (await dump.UpgradeAsync())["db"].Summary);
    }

    [Fact]
    public async Task A_pod_that_was_not_ready_or_a_webhook_without_its_Service_leaves_a_drain_unproven()
    {
        var dump = new Dump().Set("ReplicaSet", "web", "n1 n2").Add(Budget("web", "maxUnavailable: 1"))
            .Set("StatefulSet", "db", "n1 n2", isReady: false).Pod("StatefulSet", "db", 1, "n2", Spec())
            .Webhook("objectSelector: {matchLabels: {app: web} },", service: "other");

        var verdicts = await dump.RehearseAsync("n1", isDrain: true);

        Assert.StartsWith("Its new pods need the webhook pods.example.com", verdicts["web"].Reason, StringComparison.Ordinal);
        Assert.StartsWith("One of its pods was not ready", verdicts["db"].Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_surge_brings_room_and_takes_local_volumes_away()
    {
        var dump = new Dump().Set("ReplicaSet", "large", "n1 n1 n2 n2 n3 n3", Spec("1900m")).Add(Budget("large", "maxUnavailable: 1"))
            .Set("ReplicaSet", "local", "n1", WithDisk).Disk(source: LocalDisk);

        Assert.Equal(["large: blocks the drain (budget)", "local: down while the node is drained (pinned volume)"],
            Lines(await dump.RehearseAsync("n1", isDrain: true)));
        Assert.Equal(Harm.Unharmed, (await dump.UpgradeAsync(surge: true))["large"].Harm);
        Assert.Equal(["local: down until somebody acts (pinned volume)", "local: loses its data (lost data)"], dump.Findings);
    }

    [Fact]
    public async Task An_autoscaler_may_add_a_node_for_any_pending_pod_unless_the_user_denies_it()
    {
        var dump = new Dump(labels: "cloud.google.com/gke-nodepool: default,")
            .Set("ReplicaSet", "apart", "n1 n2 n3", Apart("apart")).Add(Budget("apart", "maxUnavailable: 1"));

        var assumed = (await dump.RehearseAsync("n1 n2", isDrain: true))["apart"];
        Assert.Equal((Harm.NotJudged, CauseCategory.StopsUpgrade), (assumed.Harm, assumed.Category));
        Assert.Contains("because this is GKE", Assert.Single(dump.Start.Notes!), StringComparison.Ordinal);

        dump.HasAutoscaler = false;
        Assert.Equal(Harm.BlocksDrain, (await dump.RehearseAsync("n1 n2", isDrain: true))["apart"].Harm);
    }

    private static string Apart(string app) => Spec(more: $$"""
        affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [
         {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: {{app}} } } }]} },
        """);
}
