using MiniKube.ControllerManager.Tests.World;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests;

public sealed class StatefulSetFlowTests
{
    [Fact]
    public async Task The_label_with_the_name_of_a_pod_is_restored()
    {
        await using var world = new ControllerWorld(new() { Process = new() { Controllers = ["statefulset-controller"] } });
        await world.CreateAsync(new StatefulSet
        {
            Metadata = new() { Namespace = "default", Name = "db" },
            Spec = new() { Selector = new() { MatchLabels = App }, Template = Template("v1") },
        });
        await world.Api.UntilAsync(() => world.Pods.Count == 1, "the pod");

        await world.PatchAsync(world.All<Pod>()[0], """{"metadata":{"labels":{"statefulset.kubernetes.io/pod-name":null}}}""");

        await world.Api.UntilAsync(
            () => world.All<Pod>()[0].Labels.GetValueOrDefault("statefulset.kubernetes.io/pod-name") == "db-0", "the label");
    }
}
