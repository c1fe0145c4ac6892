using System.Text.Json;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Ownership;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.Revisions;

/// <summary>Pods and revisions in the form that earlier releases wrote count as current, so an upgrade restarts no pod.</summary>
public sealed class UpgradeTests
{
    private const string Hash = "6d8c7b9f45";
    private static readonly ObjectMeta Web = new() { Namespace = "default", Name = "web" };

    [Fact]
    public async Task A_StatefulSet_keeps_a_pod_without_a_generateName_and_a_revision_with_the_old_label()
    {
        await using var world = NewWorld("statefulset-controller");
        var set = await world.CreateAsync(new StatefulSet
        {
            Metadata = Web,
            Spec = new()
            {
                Selector = new() { MatchLabels = App },
                Template = Template("v1"),
                VolumeClaimTemplates = [new() { Metadata = new() { Name = "data" }, Spec = new() }],
            },
        });
        var metadata = Owned(set, "web-0", $"web-{Hash}");
        var labels = new Dictionary<string, string>(metadata.Labels!) { ["statefulset.kubernetes.io/pod-name"] = "web-0" };
        Volume[] volumes = [new() { Name = "cache" }, new() { Name = "data", PersistentVolumeClaim = new() { ClaimName = "data-web-0" } }];
        var pod = WholePod("web-0");
        pod = pod with { Metadata = metadata with { Labels = labels }, Spec = pod.Spec! with { Volumes = volumes } };

        await AssertUntouchedAsync<StatefulSet>(world, pod, Owned(set, $"web-{Hash}", $"web-{Hash}"), s => s.Status?.UpdatedReplicas);
    }

    [Fact]
    public async Task A_DaemonSet_keeps_a_pod_without_the_generation_of_its_template()
    {
        await using var world = NewWorld("daemonset-controller");
        await world.CreateAsync(new Node { Metadata = new() { Name = "node-1" } });
        await world.UntilCachedAsync<Node>(_ => true);
        var annotations = new Dictionary<string, string> { ["deprecated.daemonset.template.generation"] = "1" };
        var set = await world.CreateAsync(new DaemonSet
        {
            Metadata = Web with { Annotations = annotations },
            Spec = new() { Selector = new() { MatchLabels = App }, Template = Template("v1") },
        });
        var pod = WholePod("web-x") with { Metadata = Owned(set, "web-x", Hash) };

        await AssertUntouchedAsync<DaemonSet>(world, pod, Owned(set, $"web-{Hash}", Hash), s => s.Status?.UpdatedNumberScheduled);
    }

    private static ControllerWorld NewWorld(string controller) => new(new() { Process = new() { Controllers = [controller] } }, true);

    private static ObjectMeta Owned(IKubeObject set, string name, string hash) => Web with
    {
        Name = name,
        Labels = new Dictionary<string, string>(App) { ["controller-revision-hash"] = hash },
        OwnerReferences = [ControllerReference.To(set)],
    };

    private static async Task AssertUntouchedAsync<T>(ControllerWorld world, Pod pod, ObjectMeta revision, Func<T, int?> updated)
        where T : class, IKubeObject
    {
        var data = JsonElement.Parse("""
            {"spec":{"template":{"$patch":"replace","metadata":{"labels":{"app":"web"}},
            "spec":{"containers":[{"image":"v1","name":"c","resources":{}}]}}}}
            """);
        var stored = await world.CreateAsync(new ControllerRevision { Metadata = revision, Data = data, Revision = 1 });
        pod = await world.CreateAsync(pod);
        await world.UntilCachedAsync<ControllerRevision>(_ => true);
        await world.UntilCachedAsync<Pod>(_ => true);
        var before = world.All<T>().Single();

        world.Resume();

        // The status is the last write of a reconcile.
        await world.UntilCachedAsync<T>(set => set.ResourceVersion != before.ResourceVersion);
        Assert.Equal(1, updated(world.All<T>().Single()));
        Assert.Equal(pod.ResourceVersion, Assert.Single(world.All<Pod>()).ResourceVersion);
        Assert.Equal(stored.ResourceVersion, Assert.Single(world.All<ControllerRevision>()).ResourceVersion);
    }
}
