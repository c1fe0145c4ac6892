using MiniKube.ControllerManager.Tests.World;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.StatefulSets;

public sealed class StatefulSetFlowTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public async Task The_label_with_the_name_of_a_pod_is_restored(int refusals)
    {
        await using var world = new ControllerWorld(new() { Process = new() { Controllers = ["statefulset-controller"] } });
        await world.CreateAsync(new StatefulSet
        {
            Metadata = new() { Namespace = "default", Name = "db" },
            Spec = new() { Selector = new() { MatchLabels = App }, Template = Template("v1") },
        });
        await world.Api.UntilAsync(() => world.Pods.Count == 1, "the pod");
        world.Api.OnWrite = (kind, o) =>
        {
            if (kind.Kind == "Pod" && o["metadata"]!["labels"]!["statefulset.kubernetes.io/pod-name"] is not null && refusals-- > 0)
                throw ApiErrors.FromResponse(422, []);
        };

        await world.PatchAsync(world.All<Pod>()[0], """{"metadata":{"labels":{"statefulset.kubernetes.io/pod-name":null}}}""");

        await world.Api.UntilAsync(
            () => world.All<Pod>()[0].Labels.GetValueOrDefault("statefulset.kubernetes.io/pod-name") == "db-0", "the label");
    }
}
