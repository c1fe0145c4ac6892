using static MiniKube.Testing.Tests.Rehearsing.Dump;

namespace MiniKube.Testing.Tests.Rehearsing;

/// <summary>Drains that a budget holds, and what an upgrade does after them.</summary>
public sealed class HeldDrainTests
{
    private const string Waits = "db: waits for its operator (budget)", Blocks = "db: blocks the drain (budget)";

    [Theory]
    [InlineData("n2 n3", true, Waits)]
    [InlineData("n1", true, Waits)]
    [InlineData("n2", false, Blocks)]
    [InlineData("", true, Blocks)]
    public async Task The_budget_of_a_primary_waits_for_its_operator_while_a_replica_can_take_over(string replicas, bool areReady,
        string expected)
    {
        var dump = new Dump { Labels = "role: primary" }.Pod("Cluster", "db", 0, "n1", Spec())
            .Add(OperatorsBudget("db", "minAvailable: 1", "primary"));
        dump.Labels = "role: replica";
        foreach (var (index, node) in replicas.Split(' ', StringSplitOptions.RemoveEmptyEntries).Index())
            dump.Pod("Cluster", "db", index + 1, node, Spec(), areReady);

        await dump.RehearseAsync("n1", isDrain: true);

        Assert.Equal([expected], dump.Findings);
    }

    [Theory]
    [InlineData(true, Waits)]
    [InlineData(false, Blocks)]
    public async Task An_operator_gives_way_only_for_its_own_budget(bool isOperators, string expected)
    {
        var dump = new Dump().Add(isOperators ? OperatorsBudget("db", "maxUnavailable: 0") : Budget("db", "maxUnavailable: 0"));
        foreach (var number in Enumerable.Range(1, 3)) dump.Pod("Cluster", "db", number, $"n{number}", Spec());

        await dump.UpgradeAsync();

        Assert.Equal([expected], dump.Findings);
    }

    [Fact]
    public async Task No_operator_moves_the_pods_of_a_Deployment()
    {
        var dump = new Dump().Set("ReplicaSet", "db", "n1 n2").Add(OperatorsBudget("db", "minAvailable: 80%"));

        await dump.RehearseAsync("n1", isDrain: true);

        Assert.Equal([Blocks], dump.Findings);
    }

    [Fact]
    public async Task A_virtual_machine_migrates_to_a_new_pod()
    {
        var dump = new Dump().Pod("VirtualMachineInstance", "db", 0, "n1", Spec()).Add(OperatorsBudget("db", "minAvailable: 1"));

        await dump.UpgradeAsync();

        Assert.Equal([Waits], dump.Findings);
    }

    [Fact]
    public async Task A_blocked_drain_is_forced_so_that_lost_data_shows_also_where_other_replicas_serve()
    {
        var dump = new Dump().Set("ReplicaSet", "strict", "n1").Add(Budget("strict", "maxUnavailable: 0"))
            .Pod("Cluster", "data", 0, "n1", WithDisk).Pod("Cluster", "data", 1, "n2", Spec()).Disk(source: LocalDisk)
            .Add(Budget("data", "minAvailable: 0"));

        await dump.UpgradeAsync(surge: true);

        Assert.Contains("data: loses its data (lost data)", dump.Findings);
        Assert.Contains("strict: blocks the drain (budget)", dump.Findings);
    }

    [Fact]
    public async Task A_block_does_not_hide_that_the_same_workload_stays_down()
    {
        var dump = new Dump().Set("ReplicaSet", "tied", "n1", "nodeSelector: {kubernetes.io/hostname: n1}, " + Spec())
            .Add(Budget("tied", "minAvailable: 1"));

        await dump.UpgradeAsync(surge: true);

        Assert.Equal(["tied: blocks the drain (budget)", "tied: down until somebody acts (node selector)"], dump.Findings);
    }

    [Theory]
    [InlineData("minAvailable: 2", 2, true)]
    [InlineData("minAvailable: 75%", 3, true)]
    [InlineData("minAvailable: 2", 3, false)]
    [InlineData("maxUnavailable: 1", 1, false)]
    public async Task An_autoscaler_may_shrink_a_workload_to_what_its_budget_needs(string rule, int minimum, bool blocks)
    {
        var dump = new Dump().Set("ReplicaSet", "web", "n1 n2 n2 n3").Add(Budget("web", rule)).Add($$"""
            {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web, namespace: shop},
             spec: {scaleTargetRef: {apiVersion: apps/v1, kind: ReplicaSet, name: web}, minReplicas: {{minimum}}, maxReplicas: 9} }
            """);

        await dump.RehearseAsync("n1", isDrain: true);

        Assert.Equal(blocks ? [$"web: blocks the drain when it is scaled down to {minimum} pods (scaled down)"] : [], dump.Findings);
    }

    [Theory]
    [InlineData("type: OnDelete", "old", true, true)]
    [InlineData("type: OnDelete", "new", true, false)]
    [InlineData("rollingUpdate: {partition: 0}", "new", false, true)]
    [InlineData("rollingUpdate: {partition: 2}", "new", false, false)]
    public async Task A_drain_starts_a_revision_that_no_pod_has_proven(string strategy, string lastRevision, bool isLastReady, bool isFound)
    {
        var dump = new Dump { Status = "currentRevision: old, updateRevision: new", Labels = "controller-revision-hash: old" }
            .Set("StatefulSet", "db", "n1 n2 n3", more: $"updateStrategy: {{{strategy}}},");
        dump.Labels = $"controller-revision-hash: {lastRevision}";
        dump.Pod("StatefulSet", "db", 2, "n3", Spec(), isLastReady);

        await dump.RehearseAsync("n1", isDrain: true);

        Assert.Equal(isFound, dump.Findings.Contains("db: restarts with an untried revision (untried revision)"));
    }
}
