using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Node.Simulator.Behaviors;
using static MiniKube.Testing.Tests.Rehearsing.Dump;

namespace MiniKube.Testing.Tests.Rehearsing;

/// <summary>A verdict blames the owner only for what the dump shows.</summary>
public sealed class FairVerdictTests
{
    [Fact]
    public async Task Masked_addresses_change_no_verdict()
    {
        var dump = new Dump(labels: "address: '***HIDDEN***',", address: "***HIDDEN***")
            .Set("ReplicaSet", "web", "n1 n2").Add(Budget("web", "maxUnavailable: 1"));

        Assert.Equal(["web: unharmed ()"], Lines(await dump.UpgradeAsync()));
    }

    [Fact]
    public async Task A_budget_that_paces_drains_neither_excuses_a_lost_majority_nor_asks_for_more_pods()
    {
        var dump = new Dump().Set("ReplicaSet", "web", "n1 n1 n2 n2 n3 n3").Add(Budget("web", "maxUnavailable: 1"))
            .Set("StatefulSet", "votes", "n1 n1 n2").Add(Budget("votes", "maxUnavailable: 2"));
        foreach (var (index, node) in "112233".Index()) dump.Pod("Cluster", "brokers", index, $"n{node}", Spec());
        dump.Add(OperatorsBudget("brokers", "minAvailable: 5"));

        Assert.Equal(
        [
            "brokers: unharmed ()",
            "votes: degraded to 1 of 3 pods until somebody acts, which is too few if it needs a majority (terminating pod)",
            "web: unharmed ()",
        ], Lines(await dump.RehearseAsync("n1")));
    }

    [Fact]
    public async Task An_owner_can_state_a_need()
    {
        var dump = new Dump().Set("StatefulSet", "cache", "n1 n1 n2").Set("ReplicaSet", "web", "n1 n2 n3");
        dump.Needs.AddRange([new("shop/cache", 1), new("ReplicaSet shop/w*", 3)]);

        Assert.Equal(["cache: unharmed ()", "web: down to 2 of 3 pods for about 6 minutes, and it needs 3 (no spare pod)"],
            Lines(await dump.RehearseAsync("n1")));

        dump.Needs.Add(new("shop/web", 4));
        Assert.EndsWith("has fewer than 4 pods", (await Assert.ThrowsAsync<ClusterException>(() => dump.RehearseAsync("n1"))).Message,
            StringComparison.Ordinal);

        dump.Needs[^1] = new("shop/wbe", 1);
        var error = await Assert.ThrowsAsync<ClusterException>(() => dump.RehearseAsync("n1"));
        Assert.Equal("--need: the copy has no workload \"shop/wbe\"", error.Message);
    }

    [Fact]
    public async Task An_autoscaler_adds_no_node_in_a_lost_zone()
    {
        var dump = new Dump(firstLabels: "pool: gpu") { HasAutoscaler = true }
            .Set("ReplicaSet", "zonal", "n1", $"nodeSelector: {{{Zone}: z1}}, {Spec()}")
            .Set("ReplicaSet", "pooled", "n1", $"nodeSelector: {{pool: gpu}}, {Spec()}");

        Assert.Equal(["pooled: down for about 6 minutes (one replica)", "zonal: down until somebody acts (node selector)"],
            Lines(await dump.LoseZoneAsync()));
        Assert.Equal(Harm.Outage, (await dump.RehearseAsync("n1"))["zonal"].Harm);
    }

    [Fact]
    public async Task A_pod_that_the_copy_fails_to_start_is_not_the_fault_of_its_budget()
    {
        Dictionary<string, string> stalling = new() { ["simulator.mk.dev/start-delay"] = "1h" };
        var dump = new Dump().Set("ReplicaSet", "web", "n1 n1").Add(Budget("web", "maxUnavailable: 1"));
        dump.Prepare = cluster => cluster.Simulator.Rules.Add(new PodRuleSpec(stalling));

        var verdict = (await dump.RehearseAsync("n1", isDrain: true))["web"];

        Assert.Equal(Harm.NotJudged, verdict.Harm);
        Assert.StartsWith("The copy has failed to start a new pod", verdict.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_drain_that_takes_a_majority_is_told_how_many_pods_the_budget_must_keep()
    {
        var dump = new Dump().Set("StatefulSet", "votes", "n1 n2 n3").Add(Budget("votes", "minAvailable: 1"));

        var verdict = (await dump.UpgradeAsync())["votes"];

        Assert.Equal(Harm.Outage, verdict.Harm);
        Assert.Contains("keeps at least 2 of them", verdict.Advice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_pod_that_names_its_node_is_explained_by_that()
    {
        var dump = new Dump().Set("ReplicaSet", "tied", "n1", "nodeName: n1, " + Spec(), running: Spec());

        Assert.Equal(["tied: down until somebody acts (node name)"], Lines(await dump.RehearseAsync("n1")));
        Assert.Contains("nodeName: n1", (await dump.RehearseAsync("n1", isDrain: true))["tied"].Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dump_without_the_kind_does_not_show_that_a_workload_has_no_budget()
    {
        var dump = new Dump { Unread = ["PodDisruptionBudget"], HasAutoscaler = true }
            .Set("ReplicaSet", "web", "n1 n1", "nodeSelector: {topology.kubernetes.io/zone: z1}, " + Spec());

        Assert.Equal(Harm.NotJudged, (await dump.RehearseAsync("n1", isDrain: true))["web"].Harm);
    }
}
