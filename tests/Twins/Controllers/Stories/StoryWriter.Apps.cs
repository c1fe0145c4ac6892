using static MiniKube.Twins.Tests.Controllers.Stories.Manifests;

namespace MiniKube.Twins.Tests.Controllers.Stories;

internal sealed partial class StoryWriter
{
    private void Deployment()
    {
        var spec = new
        {
            replicas = Between(1, 5),
            selector = Selector,
            template = Template(new PodOptions()),
            revisionHistoryLimit = OneOf(0, 1, 10),
            minReadySeconds = OneOf(0, 0, 0, 8),
            progressDeadlineSeconds = OneOf(13, 25, 600, int.MaxValue),
            paused = Chance(5),
            strategy = OneOf(null, new { type = "Recreate" }, Rolling(0, 1), Rolling(2, 0), Rolling(1, 1), Rolling("50%", "50%")),
        };
        var create = Request.Create("deployments", new { metadata = Metadata, spec });
        var isPaused = spec.paused;
        PodChoices();
        RolloutChoice(6, "deployments");
        ScaleChoice(4, "deployments");
        Choice(2, () => Send(Spec("deployments", new { paused = isPaused = !isPaused })));
        Choice(1, () => Annotate(Map("deprecated.deployment.rollback.to", OneOf("0", "0", "1", "7"))));
        Choice(1, () => Annotate(Map("kubernetes.io/change-cause", OneOf("first", "second"))));
        Choices(1, Act.Relabel);
        Tell("deployments", create);

        void Annotate(object annotations) => Send(Request.Patch("deployments/a", new { metadata = new { annotations } }));
    }

    private void ReplicaSet()
    {
        var workload = OneOf("replicasets", "replicasets", "replicationcontrollers");
        var spec = new
        {
            replicas = Between(1, 4),
            selector = workload == "replicasets" ? Selector : Labels,
            template = Template(new PodOptions()),
            minReadySeconds = OneOf(0, 8),
        };
        var strays = 0;
        PodChoices();
        ScaleChoice(4, workload);
        Choices(2, Act.Relabel, Act.Restart);
        Choice(2, () =>
        {
            var metadata = new { name = $"stray{++strays}", labels = Labels };
            Send(Request.Create("pods", new { metadata, spec = PodSpec(new PodOptions()) }));
        });
        Tell(workload, Request.Create(workload, new { metadata = Metadata, spec }));
    }

    private void StatefulSet()
    {
        var spec = new
        {
            replicas = Between(2, 4),
            selector = Selector,
            serviceName = "a",
            template = Template(new PodOptions()),
            podManagementPolicy = OneOf("Parallel", "OrderedReady"),
            ordinals = new { start = OneOf(0, 0, 0, 2) },
            minReadySeconds = OneOf(0, 0, 0, 8),
            revisionHistoryLimit = OneOf(0, 1, 10),
            updateStrategy = OneOf<object?>(null, new { type = "RollingUpdate" }, new { type = "OnDelete" }, Partition(1)),
        };
        PodChoices();
        Choices(3, Act.ProgressAll);
        RolloutChoice(5, "statefulsets");
        ScaleChoice(3, "statefulsets");
        Choice(1, () => Send(Spec("statefulsets", new { updateStrategy = Partition(Between(0, 3)) })));
        Choice(1, () => Send(Spec("statefulsets", new { ordinals = new { start = Between(0, 2) } })));
        Choices(1, Act.Succeed);
        var warmUp = spec.podManagementPolicy == "Parallel" ? 1 : Between(1, spec.replicas);
        Tell("statefulsets", Request.Create("statefulsets", new { metadata = Metadata, spec }), warmUp);
    }

    private void DaemonSet()
    {
        var nodes = Between(1, 3);
        for (var i = 0; i < nodes; i++) _setUp.AddRange(OwnNode(i));
        var spec = new
        {
            selector = Selector,
            template = Template(new PodOptions { NodeSelector = new { story = Story.Namespace } }),
            minReadySeconds = OneOf(0, 0, 0, 8),
            revisionHistoryLimit = OneOf(0, 1, 10),
            updateStrategy = OneOf(null, new { type = "OnDelete" }, Rolling(0, 2), Rolling(0, "100%"), Rolling(1, 0), Rolling("100%", 0)),
        };
        var create = Request.Create("daemonsets", new { metadata = Metadata, spec });
        if (nodes == 1 && Chance(50))
        {
            // The kubelet rejects every pod, so that the back-off grows.
            Begin(create);
            Choices(1, Act.Reject);
            DrawSteps();
            return;
        }

        PodChoices();
        RolloutChoice(6, "daemonsets");
        Choices(2, Act.Reject, Act.RelabelNode, Act.Untaint);
        Choices(1, Act.TaintNoSchedule, Act.TaintNoExecute, Act.Cordon, Act.Succeed, Act.Relabel);
        Choice(1, () => Send(OwnNode(nodes++)));
        Tell("daemonsets", create);
    }

    /// <summary>Adds the troubles that any workload can have, and writes the steps.</summary>
    /// <param name="warmUp">How often the pods are started first.</param>
    private void Tell(string workload, Request create, int warmUp = 1)
    {
        MaybeBudget();
        MaybeService();
        MaybeRefusals();
        MaybeDeletion(workload, create);
        Begin(create);
        for (var i = 0; i < warmUp; i++) Add(Act.ProgressAll);
        DrawSteps();
    }

    private static object Rolling(object maxSurge, object maxUnavailable) => new { rollingUpdate = new { maxSurge, maxUnavailable } };

    private static object Partition(int partition) => new { type = "RollingUpdate", rollingUpdate = new { partition } };
}
