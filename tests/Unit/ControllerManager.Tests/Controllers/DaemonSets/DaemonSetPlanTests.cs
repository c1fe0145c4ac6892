using MiniKube.ControlPlane.ControllerManager.Controllers.DaemonSets;
using MiniKube.ControlPlane.ControllerManager.Controllers.Revisions;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.DaemonSets;

public sealed class DaemonSetPlanTests
{
    private static readonly DaemonSet Set = new()
    {
        Metadata = new ObjectMeta { Namespace = "default", Name = "agent", Uid = "ds", Generation = 1 },
        Spec = new DaemonSetSpec
        {
            Selector = new LabelSelector { MatchLabels = App },
            Template = Template("v1"),
            UpdateStrategy = new DaemonSetUpdateStrategy { Type = "RollingUpdate" },
        },
    };

    private static Node Node(string name, params Taint[] taints) =>
        new()
        {
            Metadata = new ObjectMeta { Name = name, Labels = new Dictionary<string, string> { ["name"] = name } },
            Spec = new NodeSpec { Taints = taints },
        };

    private static Pod OnNode(string node, string hash = "h1", bool ready = true) =>
        Pod("p-" + node, ready, node, labels: new Dictionary<string, string> { ["app"] = "web", [DaemonPods.HashLabel] = hash });

    [Fact]
    public void OnePodForEveryNodeThatToleratesAndIsSelected()
    {
        Node[] nodes = [Node("a"), Node("b", new Taint { Key = "dedicated", Effect = "NoSchedule" }),
            Node("c", new Taint { Key = "node.kubernetes.io/unreachable", Effect = "NoExecute" }), Node("d")];
        var plan = DaemonSetPlan.For(Set, nodes, [OnNode("d")], "h1", Now);
        Assert.Equal(["a", "c"], plan.Create.Select(DaemonPods.NodeOf));
        Assert.Empty(plan.Delete);
        var status = DaemonSetPlan.Status(Set, nodes, [OnNode("d"), OnNode("b")], "h1", Now);
        Assert.Equal((3, 1, 1, 1, 2),
            (status.DesiredNumberScheduled, status.CurrentNumberScheduled, status.NumberMisscheduled, status.NumberReady,
                status.NumberUnavailable));
    }

    [Fact]
    public void PodsLeaveNodesThatNoLongerFitAndFailedOnesAreReplaced()
    {
        Node[] nodes = [Node("a", new Taint { Key = "dedicated", Effect = "NoExecute" }), Node("b")];
        var failed = OnNode("b") with { Status = new PodStatus { Phase = "Failed" } };
        var plan = DaemonSetPlan.For(Set, nodes, [OnNode("a"), failed], "h1", Now);
        Assert.Equal(["p-a", "p-b"], plan.Delete.Select(p => p.Metadata!.Name));
        Assert.Equal("FailedDaemonPod", Assert.Single(plan.Events).Reason);
        Assert.Empty(plan.Create);
    }

    [Fact]
    public void WithSurgeTheOldPodLeavesWhenTheNewOneIsAvailable()
    {
        Node[] nodes = [Node("a"), Node("b"), Node("c")];
        var rolling = new RollingUpdateDaemonSet { MaxSurge = 1, MaxUnavailable = 0 };
        var set = Set with
        {
            Spec = Set.Spec! with { UpdateStrategy = new DaemonSetUpdateStrategy { Type = "RollingUpdate", RollingUpdate = rolling } },
        };
        Assert.Equal("+a", Step(OnNode("a"), OnNode("b"), OnNode("c")));
        Assert.Equal("+b +a", Step(OnNode("a"), OnNode("b", ready: false), OnNode("c")));
        Assert.Equal("", Step(OnNode("a"), New("a", ready: false), OnNode("b"), OnNode("c")));
        Assert.Equal("-p-a", Step(OnNode("a"), New("a"), OnNode("b"), OnNode("c")));
        Assert.Equal("-p-a", Step(OnNode("a", ready: false), New("a", ready: false), OnNode("b"), OnNode("c")));
        Assert.Equal("+b", Step(New("a"), OnNode("b"), OnNode("c")));

        string Step(params Pod[] pods)
        {
            var plan = DaemonSetPlan.For(set, nodes, pods, "h2", Now);
            return string.Join(' ', plan.Create.Select(p => "+" + DaemonPods.NodeOf(p)).Concat(plan.Delete.Select(p => "-" + p.Name)));
        }

        static Pod New(string node, bool ready = true)
        {
            var pod = OnNode(node, "h2", ready);
            return pod with { Metadata = pod.Metadata! with { Name = "new-" + node, Uid = "new-" + node } };
        }
    }

    [Fact]
    public void RollingUpdateReplacesIdlePodsAtOnceAndOthersOneByOne()
    {
        Node[] nodes = [Node("a"), Node("b"), Node("c")];
        Assert.Equal(["p-a"],
            DaemonSetPlan.For(Set, nodes, [OnNode("a"), OnNode("b"), OnNode("c")], "h2", Now).Delete.Select(p => p.Metadata!.Name));
        Assert.Equal(["p-b"],
            DaemonSetPlan.For(Set, nodes, [OnNode("a"), OnNode("b", ready: false), OnNode("c")], "h2", Now).Delete.Select(
                p => p.Metadata!.Name));
        Assert.Empty(
            DaemonSetPlan.For(Set with { Spec = Set.Spec! with { UpdateStrategy = new DaemonSetUpdateStrategy { Type = "OnDelete" } } },
                nodes, [OnNode("a"), OnNode("b"), OnNode("c")], "h2", Now).Delete);
    }

    [Fact]
    public void RevisionsRememberTemplatesAndAnUndoGetsANewNumber()
    {
        var first = Plan("v1", 10);
        Assert.Equal(1, first.Create!.Revision);
        Assert.Equal(
            """{"spec":{"template":{"$patch":"replace","metadata":{"labels":{"app":"web"}},"spec":{"containers":[{"image":"v1","name":"c","resources":{}}]}}}}""",
            first.Current.Data!.Value.GetRawText());
        var second = Plan("v2", 10, first.Current);
        Assert.Equal(2, second.Create!.Revision);
        var undone = Plan("v1", 0, first.Current, second.Current);
        Assert.Equal((first.Current.Name, 3), (Assert.Single(undone.Update).Name, undone.Update[0].Revision));
        Assert.Equal(second.Current.Name, Assert.Single(undone.Delete).Name);
        Assert.Empty(Plan("v2", -1, first.Current, second.Current).Delete);
        Assert.Equal("v1", undone.Current.Template()!.Spec!.Containers[0].Image);

        static RevisionPlan Plan(string image, int limit, params ControllerRevision[] known) => RevisionPlan.ForDaemonSet(
            Set with { Spec = Set.Spec! with { RevisionHistoryLimit = limit } }, Template(image), known, new HashSet<string>());
    }
}
