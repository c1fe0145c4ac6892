using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Testing.Host.Rehearsing;
using MiniKube.Testing.Host.Rehearsing.Judging;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Testing.Tests.Rehearsing;

/// <summary>The judge on snapshots that the tests write. A string such as <c>a1 a1 b1</c> names the node of each pod, and the first letter
/// of a node is its zone.</summary>
public sealed class JudgeTests
{
    private static readonly string[] NodeNames = ["a1", "a2", "b1", "b2"];

    [Theory]
    [InlineData("ReplicaSet", "a1 a2 b1", null, "a1 a2", "unharmed")]
    [InlineData("ReplicaSet", "a1 a1", null, "a1", "down for about 6 minutes")]
    [InlineData("ReplicaSet", "a1 a1 a1 b1", 2, "a1", "down to 1 of 4 pods for about 6 minutes, and its budget needs 2")]
    [InlineData("ReplicaSet", "a1 a2 b1", 2, "a1", "unharmed")]
    [InlineData("StatefulSet", "a1 a2 b1", null, "a1", "unharmed")]
    [InlineData("StatefulSet", "a1 a2 b1", null, "a1 a2",
        "down to 1 of 3 pods for about 6 minutes, which is too few if it needs a majority")]
    [InlineData("StatefulSet", "a1 a2 b1", 1, "a1 a2", "down to 1 of 3 pods for about 6 minutes, which is too few if it needs a majority")]
    [InlineData("Database", "a1 a2 b1", null, "a1", "unharmed")]
    [InlineData("Database", "a1 a1", null, "a1", "down until its operator acts")]
    public void The_lowest_point_counts_against_the_need(string kind, string placed, int? budget, string lost, string expected) =>
        Assert.Equal(expected, Lose(Snapshot(Pods(kind, placed), budget), lost).Summary);

    [Theory]
    [InlineData("a1 a1 a2 a2", 2, "replicas together")]
    [InlineData("a1 a2 b1", 2, "too few places")]
    [InlineData("a1 b1", 2, "no spare pod")]
    public void Spreading_is_advised_only_if_it_is_enough(string placed, int budget, string expected) =>
        Assert.Equal(expected, Lose(Snapshot(Pods("ReplicaSet", placed), budget), "a1 a2").Weakness);

    [Fact]
    public void A_pod_whose_owner_is_not_its_controller_belongs_to_that_operator()
    {
        var pod = Pods("CatalogSource", "a1")[0];
        var owner = pod.ControllerRef! with { Controller = false };

        var verdict = Lose(Snapshot([pod with { Metadata = pod.Metadata! with { OwnerReferences = [owner] } }]), "a1");

        Assert.Equal(("CatalogSource kube-system/app", Harm.Outage), (verdict.Workload, verdict.Harm));
    }

    [Theory]
    [InlineData("openshift-etcd", Harm.Unharmed)]
    [InlineData("shop", Harm.Down)]
    public void A_guard_of_OpenShift_serves_only_its_own_node(string ns, Harm expected)
    {
        var pod = Labeled(Pods("Node", "a1"), "app", "guard")[0];

        var verdict = Lose(Snapshot([pod with { Metadata = pod.Metadata! with { Namespace = ns, OwnerReferences = null } }]), "a1");

        Assert.Equal(expected, verdict.Harm);
    }

    [Theory]
    [InlineData("InstanceManager", Harm.Unharmed)]
    [InlineData("ConfigMap", Harm.NotJudged)]
    [InlineData("SparkApplication", Harm.Outage)]
    public void A_helper_of_one_node_and_an_installer_are_no_single_replicas(string kind, Harm expected)
    {
        var pod = Pods(kind, "a1")[0];

        Assert.Equal(expected, Lose(Snapshot([pod with { Spec = pod.Spec! with { RestartPolicy = "Never" } }]), "a1").Harm);
    }

    [Fact]
    public void The_DNS_takes_the_cluster_with_it()
    {
        var pods = Labeled(Pods("ReplicaSet", "a1 a1"), "k8s-app", "kube-dns");

        Assert.Equal(CauseCategory.AffectsCluster, Lose(Snapshot(pods), "a1").Category);
    }

    [Theory]
    [InlineData("master", "a1 a2 b1", "", "a1 a2", true)]
    [InlineData("control-plane", "a1 a2 b1", "", "b1", false)]
    [InlineData("etcd", "a1 a2 b1", "", "a1 a2", true)]
    [InlineData("control-plane", "a1 b1", "", "a1", false)]
    [InlineData("control-plane", "a1 b1", "", "a1 b1", true)]
    [InlineData("control-plane", "a1 b1", "a1 b1", "a1", true)]
    public void The_control_plane_needs_a_majority_of_etcd(string role, string withRole, string withEtcdPod, string lost, bool isDown)
    {
        var members = Labeled(Pods("Node", withEtcdPod), "component", "etcd");
        var snapshot = Snapshot(members);
        var labels = Label($"node-role.kubernetes.io/{role}", "");
        foreach (var name in withRole.Split(' '))
            snapshot.Nodes[name] = snapshot.Nodes[name] with { Metadata = new() { Name = name, Labels = labels } };

        Assert.Equal(isDown, new ControlPlaneNodes(snapshot).WhyDown(lost.Split(' ')) is not null);
    }

    [Fact]
    public void The_upgrade_of_a_member_of_etcd_is_an_outage_if_another_is_down()
    {
        var snapshot = Snapshot(Labeled(Pods("Node", "a1 a2 b1"), "component", "etcd"));
        var drain = new FaultRun(new("fault", ["a1"], IsDrain: true), snapshot, snapshot, snapshot);
        Assert.Empty(new Judge(drain, new CopyFacts(snapshot, new())).Verdicts());

        snapshot.Nodes["b1"] = snapshot.Nodes["b1"] with { Status = new() };
        var verdict = Assert.Single(new Judge(drain, new CopyFacts(snapshot, new())).Verdicts());

        Assert.Equal(Harm.Outage, verdict.Harm);
        Assert.EndsWith("NotReady already: b1", verdict.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("aws-cluster-autoscaler-5d9f7c-x", true)]
    [InlineData("cluster-autoscaler-operator-5d9f7c-x", false)]
    public void The_operator_of_an_autoscaler_is_no_autoscaler(string name, bool exists)
    {
        var pod = Pods("ReplicaSet", "a1")[0];

        Assert.Equal(exists, Autoscaler.Assume(Snapshot([pod with { Metadata = pod.Metadata! with { Name = name } }]), told: null).Exists);
    }

    [Fact]
    public void What_is_below_its_need_before_any_fault_is_listed_as_down()
    {
        var pods = Pods("ReplicaSet", "a1 a2 b1");
        pods[0] = pods[0] with { Status = new() };

        Assert.False(Assert.Single(new CopyFacts(Snapshot(pods), new()).Unready()).IsDown);
        Assert.True(Assert.Single(new CopyFacts(Snapshot(pods, budget: 3), new()).Unready()).IsDown);
    }

    /// <summary>Each lost pod is evicted after six minutes, and replaced on b2.</summary>
    private static WorkloadVerdict Lose(CopySnapshot before, string nodes)
    {
        var lost = before.Pods.FindAll(pod => nodes.Contains(pod.Spec!.NodeName!, StringComparison.Ordinal));
        var replaced = lost.Select(pod => pod with
        {
            Metadata = pod.Metadata! with { Uid = $"new-{pod.Uid}" },
            Spec = pod.Spec! with { NodeName = "b2" },
        });
        var after = Snapshot([.. before.Pods.Except(lost), .. replaced], before.Budgets.FirstOrDefault()?.Status?.DesiredHealthy);
        var run = new FaultRun(new("fault", nodes.Split(' '), IsDrain: false), before, after, after)
        {
            Evictions = lost.ToDictionary(pod => pod.Uid, _ => TimeSpan.FromMinutes(6)),
        };
        return Assert.Single(new Judge(run, new CopyFacts(before, new())).Verdicts());
    }

    private static List<Pod> Pods(string kind, string nodes) =>
    [
        .. nodes.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select((node, index) => new Pod
        {
            Metadata = new()
            {
                Name = $"app-{index}",
                Namespace = "kube-system",
                Uid = $"app-{index}",
                OwnerReferences = [new() { ApiVersion = "v1", Kind = kind, Name = "app", Uid = kind, Controller = true }],
            },
            Spec = new() { NodeName = node, Containers = [] },
            Status = new() { Phase = "Running", Conditions = [new() { Type = "Ready", Status = "True" }] },
        }),
    ];

    /// <param name="budget">The number of pods that a budget for all of them needs.</param>
    private static CopySnapshot Snapshot(List<Pod> pods, int? budget = null) => new()
    {
        Pods = pods,
        Nodes = NodeNames.ToDictionary(name => name, name => new KubeNode
        {
            Metadata = new() { Name = name, Labels = Label("topology.kubernetes.io/zone", name[..1]) },
            Status = new() { Conditions = [new() { Type = "Ready", Status = "True" }] },
        }),
        Owners = new() { ["ReplicaSet"] = new ReplicaSet(), ["StatefulSet"] = new StatefulSet() },
        Budgets = budget is { } needed ? [Budget(needed)] : [],
    };

    private static PodDisruptionBudget Budget(int needed) => new()
    {
        Metadata = new() { Name = "app", Namespace = "kube-system" },
        Spec = new() { Selector = new(), MinAvailable = needed },
        Status = new() { DesiredHealthy = needed },
    };

    private static List<Pod> Labeled(List<Pod> pods, string key, string value) =>
        pods.ConvertAll(pod => pod with { Metadata = pod.Metadata! with { Labels = Label(key, value) } });

    private static Dictionary<string, string> Label(string key, string value) => new() { [key] = value };
}
