using static MiniKube.Twins.Tests.Controllers.Stories.Manifests;

namespace MiniKube.Twins.Tests.Controllers.Stories;

internal sealed partial class StoryWriter
{
    /// <summary>The pods of a deleted node are collected after 40 to 80 seconds, depending on the phase of the collector.</summary>
    private const int TicksToCollectPods = 15;

    private void FailingNodes()
    {
        for (var i = 0; i < 3; i++) _setUp.AddRange(OwnNode(i));
        var workload = OneOf("deployments", "deployments", "statefulsets", "daemonsets", "jobs");
        var options = new PodOptions
        {
            NodeSelector = new { story = Story.Namespace },
            RestartPolicy = workload == "jobs" ? "Never" : null,
            Tolerations =
            [
                Toleration("node.kubernetes.io/unreachable", OneOf(0, 12, 12, 300)),
                Toleration("node.kubernetes.io/not-ready", OneOf(0, 14, 14, 300)),
                Toleration("maintenance", OneOf(0, 8)),
            ],
        };
        var template = Template(options);
        var spec = workload switch
        {
            "deployments" => new { replicas = 3, selector = Selector, template },
            "statefulsets" => new { replicas = 3, selector = Selector, template, serviceName = "a", podManagementPolicy = "Parallel" },
            "daemonsets" => new { selector = Selector, template },
            _ => (object)new { parallelism = 3, completions = 6, template, podReplacementPolicy = OneOf(null, "Failed") },
        };
        Choices(2, Act.ReportNotReady, Act.RecoverNode, Act.ProgressAll);
        Choices(1, Act.TaintNoExecute, Act.Untaint, Act.Cordon, Act.Progress);
        Choice(3, () => Add(Act.SilenceNode, OneOf(2, 4, 4)));
        Choice(2, () => Add(Act.Nothing, 2));
        if (workload != "jobs") Choices(1, Act.Evict, Act.ForceDelete);
        MaybeBudget(40);
        MaybeService(60);
        Begin(Request.Create(workload, new { metadata = Metadata, spec }));
        Add(Act.ProgressAll);
        if (!Chance(25))
        {
            DrawSteps();
            return;
        }

        DrawSteps(8);
        // The back-off of a Job would begin at an unknown time.
        Add(workload == "jobs" ? Act.SilenceNode : Act.DeleteNode, TicksToCollectPods);
        Add(Act.ProgressAll);

        static object Toleration(string key, int tolerationSeconds) =>
            new { key, @operator = "Exists", effect = "NoExecute", tolerationSeconds };
    }

    /// <summary>The annotation <c>load</c> of the namespace sets the metrics.</summary>
    private void Autoscaler()
    {
        var workload = OneOf("deployments", "deployments", "statefulsets");
        var target = new
        {
            replicas = Between(1, 4),
            selector = Selector,
            template = Template(new PodOptions()),
            podManagementPolicy = workload == "statefulsets" ? "Parallel" : null,
        };
        var slowly = new[] { OneOf(Policy("Pods", 1), Policy("Percent", 50)) };
        var spec = new
        {
            scaleTargetRef = new { apiVersion = "apps/v1", kind = workload == "deployments" ? "Deployment" : "StatefulSet", name = "a" },
            minReplicas = Between(1, 2),
            maxReplicas = Between(3, 7),
            metrics = Chance(25) ? [Metric(), Metric()] : new[] { Metric() },
            behavior = OneOf<object?>(
                null,
                new { scaleDown = new { stabilizationWindowSeconds = 0 } },
                new { scaleDown = new { stabilizationWindowSeconds = 0, policies = slowly }, scaleUp = new { policies = slowly } },
                new { scaleDown = new { selectPolicy = "Disabled" } }),
        };
        _setUp.Add(Load());
        Begin(Request.Create(workload, new { metadata = Metadata, spec = target }));
        if (Chance(85)) Add(Act.ProgressAll);
        Send(Request.Create("horizontalpodautoscalers", new { metadata = Metadata, spec }));
        // Only one pod changes in a step, because the autoscaler could run between two.
        Choices(3, Act.Start);
        Choices(1, Act.BecomeUnready, Act.Progress);
        Choice(4, () => Send(Load()));
        Choice(1, () => Add(Act.Nothing, 3));
        Choice(1, () => Send(Spec(workload, new { replicas = OneOf(0, 1, 3, 8) })));
        DrawSteps(15);

        Request Load() => Request.Patch($"namespaces/{Story.Namespace}",
            new { metadata = new { annotations = new { load = OneOf("10", "30", "50", "53", "80", "150", "none") } } });

        static object Policy(string type, int value) => new { type, value, periodSeconds = 600 };
    }

    private object Metric()
    {
        var utilization = new { type = "Utilization", averageUtilization = 50 };
        var metric = new { name = "queue" };
        return OneOf<object>(
            new { type = "Resource", resource = new { name = "cpu", target = utilization } },
            new { type = "Resource", resource = new { name = "cpu", target = new { type = "AverageValue", averageValue = "50m" } } },
            new { type = "ContainerResource", containerResource = new { name = "cpu", container = "c", target = utilization } },
            new { type = "External", external = new { metric, target = new { type = "Value", value = "50" } } },
            new { type = "External", external = new { metric, target = new { type = "AverageValue", averageValue = "20" } } });
    }

    private void Volumes()
    {
        var storageClass = new
        {
            metadata = new { name = Story.Namespace },
            provisioner = OneOf("kubernetes.io/no-provisioner", "disks.example.com"),
            volumeBindingMode = OneOf("Immediate", "Immediate", "WaitForFirstConsumer"),
        };
        if (Chance(70)) _setUp.Add(Request.Create("storageclasses", storageClass));
        var volumes = 0;
        for (var i = Between(0, 3); i > 0; i--) _setUp.Add(Volume(++volumes));
        var scratch = new { name = "scratch", ephemeral = new { volumeClaimTemplate = new { spec = Claim("100Gi") } } };
        var spec = new
        {
            replicas = Between(1, 3),
            selector = Selector,
            serviceName = "a",
            template = Template(new PodOptions { Volumes = Chance(25) ? [scratch] : null }),
            volumeClaimTemplates = new[] { new { metadata = new { name = "data" }, spec = Claim("1Gi") } },
            persistentVolumeClaimRetentionPolicy = Retention(),
        };
        var create = Request.Create("statefulsets", new { metadata = Metadata, spec });
        Choices(5, Act.ProgressAll);
        Choices(1, Act.Delete, Act.ForceDelete, Act.Reject, Act.Stop);
        Choice(4, () => Send(Spec("statefulsets", new { replicas = Between(0, 3) })));
        Choice(2, () => Send(Spec("statefulsets", new { persistentVolumeClaimRetentionPolicy = Retention() })));
        Choice(2, () => Send(Volume(++volumes)));
        Choice(1, () => Send(Request.Delete($"persistentvolumeclaims/data-a-{Between(0, 2)}")));
        Choice(1, () => Send(Request.Delete($"persistentvolumes/{Story.Namespace}-disk{Between(1, 3)}")));
        MaybeDeletion("statefulsets", create);
        Begin(create);
        Add(Act.ProgressAll);
        DrawSteps();

        object Retention() => new { whenDeleted = OneOf("Retain", "Delete"), whenScaled = OneOf("Retain", "Delete") };
    }

    private static object Claim(string storage) =>
        new { accessModes = new[] { "ReadWriteOnce" }, storageClassName = Story.Namespace, resources = new { requests = new { storage } } };

    /// <summary>The volumes differ in size, so that a claim has one best match.</summary>
    private Request Volume(int number) => Request.Create("persistentvolumes", new
    {
        metadata = new { name = $"{Story.Namespace}-disk{number}" },
        spec = new
        {
            capacity = new { storage = $"{number}Gi" },
            accessModes = (string[])["ReadWriteOnce"],
            storageClassName = Story.Namespace,
            persistentVolumeReclaimPolicy = OneOf("Retain", "Retain", "Delete"),
            csi = new { driver = "disks.example.com", volumeHandle = $"disk{number}" },
        },
    });
}
