using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Simulated;
using static MiniKube.Testing.Tests.Rehearsing.Dump;

namespace MiniKube.Testing.Tests.Rehearsing;

/// <summary>The verdicts that the shop of the end-to-end tests does not show.</summary>
public sealed class RehearsalTests
{
    [Fact]
    public async Task Times_follow_the_tolerations_and_a_job_starts_again_unless_it_fails()
    {
        var verdicts = await new Dump()
            .Set("ReplicaSet", "usual", "n1").Set("ReplicaSet", "spread", "n1 n2").Set("ReplicaSet", "together", "n1 n1")
            .Set("ReplicaSet", "quick", "n1", Spec(more: $"tolerations: [{Unreachable}, tolerationSeconds: 10}}],"))
            .Set("ReplicaSet", "never", "n1", Spec(more: $"tolerations: [{Unreachable}}}],"))
            .Set("Job", "patient", "n1").Set("Job", "strict", "n1", more: "backoffLimit: 0,")
            .Set("StatefulSet", "db", "n1 n1 n2").Set("ReplicaSet", "elsewhere", "n2")
            .RehearseAsync("n1");

        Assert.Equal(
        [
            "db: degraded to 1 of 3 pods until somebody acts, which is too few if it needs a majority (terminating pod)",
            "never: down until somebody acts (toleration)",
            "patient: unharmed ()", "quick: down for about a minute (one replica)", "spread: unharmed ()",
            "strict: down until somebody acts (failed job)", "together: down for about 6 minutes (replicas together)",
            "usual: down for about 6 minutes (one replica)",
        ], Lines(verdicts));
    }

    [Theory]
    [InlineData("ReadWriteOnce", "csi: {driver: disk.example.com, volumeHandle: a}", "data: down until somebody acts (attached volume)")]
    [InlineData("ReadWriteMany", "csi: {driver: disk.example.com, volumeHandle: a}", "data: down for about 6 minutes (one replica)")]
    [InlineData("ReadWriteOnce", "azureFile: {secretName: a, shareName: b}", "data: down for about 6 minutes (one replica)")]
    public async Task A_disk_for_one_node_stays_attached_to_the_lost_one(string mode, string source, string expected)
    {
        var dump = new Dump().Set("ReplicaSet", "data", "n1", WithDisk).Disk(mode, source);

        Assert.Equal([expected], Lines(await dump.RehearseAsync("n1")));
    }

    [Fact]
    public async Task What_the_copy_lacks_is_not_judged_and_the_place_of_a_new_pod_is_named()
    {
        var dump = new Dump()
            .Pod("Cluster", "small", 0, "n1", Spec()).Pod("Cluster", "small", 1, "n2", Spec())
            .Pod("Cluster", "tied", 0, "n1", "nodeSelector: {kubernetes.io/hostname: n1}, " + Spec())
            .Pod("Cluster", "tied", 1, "n2", Spec())
            .Set("ReplicaSet", "scheduled", "n1 n2", "schedulerName: volcano, " + Spec()).Set("ReplicaSet", "claiming", "n1 n2", WithDisk)
            .Set("ReplicaSet", "older", "n1 n2", "hostAliases: [{ip: 010.0.0.1, hostnames: [old]}], " + Spec())
            .Set("ReplicaSet", "surplus", "n1 n1").Pod("ReplicaSet", "surplus", 2, "n1", Spec(), isReady: false);

        var verdicts = await dump.RehearseAsync("n1", isDrain: true);

        Assert.Equal(6, verdicts.Values.Count(verdict => verdict.Harm == Harm.NotJudged));
        Assert.Matches("controls its pods, Cluster small. A new pod would find room on n[23]$", verdicts["small"].Reason);
        Assert.Matches("A new pod would find no node: 0/3 nodes .*didn't match Pod's node affinity/selector", verdicts["tied"].Reason);
        Assert.StartsWith("The copy lacks its scheduler, volcano. A new pod would find room", verdicts["scheduled"].Reason,
            StringComparison.Ordinal);
        Assert.StartsWith("The copy refuses a pod that the real cluster runs", verdicts["older"].Reason, StringComparison.Ordinal);
        Assert.StartsWith("The copy lacks its claims", verdicts["claiming"].Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_quota_refuses_a_pod_with_its_own_words_and_does_not_count_a_dead_one()
    {
        var dump = new Dump().Set("ReplicaSet", "fits", "n1 n2", Spec("1")).Add(Budget("fits", "minAvailable: 2")).Add("""
            {apiVersion: v1, kind: ResourceQuota, metadata: {name: cpu, namespace: shop}, spec: {hard: {requests.cpu: "2"} } }
            """);
        Assert.Equal(Harm.Outage, (await dump.RehearseAsync("n1"))["fits"].Harm);

        dump.Changes.Add("{apiVersion: v1, kind: ResourceQuota, metadata: {name: cpu, namespace: shop}, spec: {hard: {requests.cpu: 1}}}");
        var verdict = (await dump.RehearseAsync("n1"))["fits"];

        Assert.Equal(Harm.Degraded, verdict.Harm);
        Assert.Contains("exceeded quota: cpu", verdict.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Of_two_pods_that_compete_for_the_last_room_neither_is_called_safe()
    {
        var verdicts = await new Dump().Set("ReplicaSet", "first", "n1", Spec("2"))
            .Set("ReplicaSet", "second", "n1", Spec("1900m"))
            .Set("ReplicaSet", "full", "n2", Spec("4")).Set("ReplicaSet", "half", "n3", Spec("2")).RehearseAsync("n1");

        Assert.Equal(2, verdicts.Count);
        Assert.Contains(verdicts.Values, verdict => verdict.Harm == Harm.Down);
        Assert.Contains(verdicts.Values, verdict => verdict.MayDiffer);
        Assert.All(verdicts.Values, verdict => Assert.True(verdict.MayDiffer || verdict.Harm == Harm.Down, verdict.ToString()));
    }

    [Fact]
    public async Task A_pod_that_could_be_preempted_in_the_place_of_another_is_at_risk()
    {
        static string Ranked(string name, int priority, string cpu) => $"priorityClassName: {name}, priority: {priority}, {Spec(cpu)}";
        var verdicts = await new Dump().Set("ReplicaSet", "urgent", "n1", Ranked("high", 9, "2"))
            .Set("ReplicaSet", "one", "n2", Spec("1900m")).Set("ReplicaSet", "other", "n2", Spec("1900m"))
            .Set("ReplicaSet", "small", "n2")
            .Set("ReplicaSet", "above", "n3", Ranked("middle", 5, "4")).RehearseAsync("n1");

        Assert.Equal([Harm.AtRisk, Harm.Down], new[] { verdicts["one"].Harm, verdicts["other"].Harm }.Order());
        Assert.True(verdicts["one"].MayDiffer && verdicts["other"].MayDiffer);
        Assert.Equal(["one", "other", "urgent"], verdicts.Keys.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task No_autoscaler_helps_itself_or_a_pod_that_names_its_node()
    {
        var dump = new Dump(firstLabels: "pool: system") { HasAutoscaler = true }
            .Set("ReplicaSet", "karpenter", "n1", "nodeSelector: {pool: system}, " + Spec())
            .Set("ReplicaSet", "named", "n1", "nodeSelector: {kubernetes.io/hostname: n1}, " + Spec())
            .Set("ReplicaSet", "pooled", "n1", "nodeSelector: {pool: system}, " + Spec());

        Assert.Equal(
        [
            "karpenter: down until somebody acts (node selector)", "named: down until somebody acts (node selector)",
            "pooled: down for about 6 minutes (one replica)",
        ], Lines(await dump.RehearseAsync("n1")));
    }

    [Fact]
    public async Task A_priority_class_that_was_deleted_is_not_made_up()
    {
        var dump = new Dump().Set("ReplicaSet", "web", "n1 n2", "priorityClassName: gone, " + Spec())
            .Add("{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: other}, value: 1}");

        Assert.Contains("no PriorityClass", (await dump.RehearseAsync("n1", isDrain: true))["web"].Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_its_control_plane_a_cluster_replaces_nothing()
    {
        var dump = new Dump("node-role.kubernetes.io/control-plane: ''").Set("ReplicaSet", "dns", "n1 n1")
            .Pod("DaemonSet", "ingress", 0, "n1", Spec());

        Assert.Equal(
        [
            "Control plane: down until somebody acts (control plane)", "dns: down until somebody acts (control plane)",
            "ingress: down until somebody acts (last node)",
        ], Lines(await dump.RehearseAsync("n1")));
    }

    [Fact]
    public async Task The_finished_pod_of_a_job_under_a_budget_blocks_the_drain()
    {
        var dump = new Dump().Set("ReplicaSet", "safe", "n1 n2").Add(Budget("safe", "maxUnavailable: 1")).Add("""
            {apiVersion: v1, kind: Pod, spec: {nodeName: n3, containers: [{name: main, image: app}]}, status: {phase: Succeeded},
             metadata: {name: migration, namespace: shop, labels: {app: safe},
              ownerReferences: [{apiVersion: batch/v1, kind: Job, name: migration, uid: migration, controller: true}]} }
            """);

        var verdict = Assert.Single(await dump.RehearseAsync("n1", isDrain: true)).Value;

        Assert.Equal(Harm.BlocksDrain, verdict.Harm);
        Assert.Contains("jobs.batch does not implement the scale subresource", verdict.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_pod_that_recovers_in_a_drain_does_not_hide_one_that_waits_for_its_node()
    {
        var dump = new Dump().Set("ReplicaSet", "tied", "n1", "nodeSelector: {kubernetes.io/hostname: n1}, " + Spec())
            .Set("ReplicaSet", "crashing", "n1", isReady: false);

        Assert.Equal("down while the node is drained", (await dump.RehearseAsync("n1", isDrain: true))["tied"].Summary);
    }

    [Fact]
    public async Task A_workload_that_changes_without_a_fault_is_not_judged_wherever_its_pods_end_up()
    {
        var dump = new Dump().Set("ReplicaSet", "surplus", "n2").Pod("ReplicaSet", "surplus", 1, "n1", Spec(), isReady: false);

        Assert.Equal(Harm.NotJudged, (await dump.RehearseAsync("n1"))["surplus"].Harm);
    }

    [Fact]
    public async Task A_rollout_in_the_copy_does_not_make_it_forget_a_sidecar()
    {
        // With its sidecar, a pod fits on no node that has another pod of the set.
        var sidecar = "initContainers: [{name: proxy, image: proxy, restartPolicy: Always, resources: {requests: {cpu: 3}}}], " + Spec();
        var dump = new Dump().Set("StatefulSet", "meshed", "n1 n2 n3", running: sidecar).Add(Budget("meshed", "maxUnavailable: 1"));
        dump.Changes.Add("""
            {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: meshed, namespace: shop},
             spec: {template: {metadata: {labels: {a: b}}}}}
            """);

        Assert.Equal(2, (await dump.RehearseAsync("n1", isDrain: true))["meshed"].After);
    }

    [Fact]
    public async Task A_new_pod_gets_what_admission_gave_to_the_running_one()
    {
        const string Tolerant = $"tolerations: [{{key: gpu, operator: Exists}}, {Unreachable}, tolerationSeconds: 300}}],";
        var dump = new Dump(firstLabels: "gpu: 'yes'").Set("ReplicaSet", "full", "n2 n3", Spec("2"))
            .Set("ReplicaSet", "resized", "n1", Spec("3"), running: Spec("200m"))
            .Set("ReplicaSet", "tolerant", "n1", "nodeSelector: {gpu: 'yes'}, " + Spec(),
                running: "nodeSelector: {gpu: 'yes'}, " + Spec(more: Tolerant))
            .Add("""
                {apiVersion: v1, kind: Node, metadata: {name: spare, labels: {gpu: 'yes'}},
                 spec: {taints: [{key: gpu, effect: NoSchedule}]},
                 status: {allocatable: {cpu: "4", memory: 8Gi, pods: "110"}, conditions: [{type: Ready, status: "True"}] } }
                """);

        Assert.Equal(["resized: down for about 6 minutes (one replica)", "tolerant: down for about 6 minutes (one replica)"],
            Lines(await dump.RehearseAsync("n1")));
    }

    [Fact]
    public async Task In_a_drain_a_budget_keeps_replicas_on_one_node_from_leaving_together()
    {
        var dump = new Dump().Set("ReplicaSet", "safe", "n1 n1").Add(Budget("safe", "minAvailable: 1"))
            .Set("ReplicaSet", "bare", "n1 n1").Set("Job", "work", "n1");

        Assert.Equal(["bare: down until a new pod has started (no budget)", "safe: unharmed ()", "work: unharmed ()"],
            Lines(await dump.RehearseAsync("n1", isDrain: true)));
    }

    [Fact]
    public async Task Without_the_budgets_no_drain_is_called_harmless()
    {
        var dump = new Dump { Unread = ["PodDisruptionBudget"] }.Set("ReplicaSet", "web", "n1 n2");

        Assert.Equal(Harm.NotJudged, (await dump.RehearseAsync("n1", isDrain: true))["web"].Harm);
    }

    [Fact]
    public async Task A_new_node_helps_and_a_misspelled_field_is_refused()
    {
        var dump = new Dump().Set("ReplicaSet", "large", "n1", Spec("3")).Set("ReplicaSet", "full", "n2 n3", Spec("3"));
        dump.Changes.Add("""{apiVersion: v1, kind: Node, metadata: {name: n4}, status: {allocatable: {cpu: "4", memory: 8Gi} } }""");
        Assert.Equal(["large: down for about 6 minutes (one replica)"], Lines(await dump.RehearseAsync("n1")));

        dump.Changes.Add("{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: large, namespace: shop}, spec: {replica: 2} }");
        var error = await Assert.ThrowsAsync<ClusterException>(() => dump.RehearseAsync("n1"));

        Assert.Matches("^--apply: ReplicaSet shop/large: .*spec.replica", error.Message);
    }
}
