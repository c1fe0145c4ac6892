using MiniKube.Node.Kubelet.StaticPods;

namespace MiniKube.Kubelet.Tests.StaticPods;

public sealed class StaticPodTests
{
    private const string Manifest =
        "apiVersion: v1\nkind: Pod\nmetadata:\n  name: st\nspec:\n  containers:\n  - {name: c, image: busybox}\n";

    [Fact]
    public void A_manifest_becomes_a_pod_of_this_node_with_an_identity_of_its_content()
    {
        var pod = StaticManifest.Parse(Manifest, "node-1");
        Assert.Equal(("st-node-1", "default", "node-1", "Always"), (pod.Name, pod.Namespace, pod.Spec!.NodeName, pod.Spec.RestartPolicy));
        Assert.True(StaticManifest.IsStatic(pod));
        Assert.Equal(pod.Uid, StaticManifest.Parse(Manifest + "\n# a comment\n", "node-1").Uid);
        Assert.NotEqual(pod.Uid, StaticManifest.Parse(Manifest + "  hostNetwork: true\n", "node-1").Uid);
        Assert.NotEqual(pod.Uid, StaticManifest.Parse(Manifest, "node-2").Uid);
    }

    [Fact]
    public void A_pod_of_the_API_cannot_pose_as_one_of_a_file()
    {
        var posing = StaticManifest.Parse(Manifest, "node-1");
        var annotations = new Dictionary<string, string> { [RuntimeLabels.ConfigSource] = "file", ["a"] = "b" };
        var pod = ApiPodSource.Unmasked(posing with { Metadata = posing.Metadata! with { Annotations = annotations } });
        Assert.False(StaticManifest.IsStatic(pod));
        Assert.Equal("b", pod.Annotations["a"]);
    }

    [Fact]
    public void Mirrors_that_users_have_made_up_take_few_requests()
    {
        static Pod Named(string name, long? grace = null) =>
            new() { Metadata = new() { Namespace = "a", Name = name, DeletionGracePeriodSeconds = grace } };
        Pod[] mirrors = [.. Enumerable.Range(0, 100).Select(i => Named($"{i}", grace: i < 50 ? 0 : null)), Named("static")];
        Assert.Equal([("static", "static"), ("new", null), .. Enumerable.Range(50, 10).Select(i => ((string?)null, (string?)$"{i}"))],
            MirrorPods.Pair([Named("static"), Named("new")], mirrors).Select(p => (p.Pod?.Name, p.Mirror?.Name)));
    }

    [Fact]
    public void A_mirror_names_what_it_mirrors_and_belongs_to_the_node()
    {
        var pod = StaticManifest.Parse(Manifest, "node-1");
        var node = new MiniKube.Machinery.Api.Types.Core.Node { Metadata = new ObjectMeta { Name = "node-1", Uid = "n" } };
        var mirror = StaticManifest.Mirror(pod, node, Samples.Start);
        Assert.Equal("2026-01-01T00:00:00.000000000Z", mirror.Annotations["kubernetes.io/config.seen"]);
        Assert.Equal(pod.Uid, mirror.Annotations[RuntimeLabels.ConfigMirror]);
        Assert.Null(mirror.Metadata!.Uid);
        Assert.Equal(("Node", "n"), (mirror.ControllerRef!.Kind, mirror.ControllerRef!.Uid));
    }

    [Theory]
    [InlineData("kind: Deployment\nmetadata: {name: x}\nspec: {}\n")]
    [InlineData("{")]
    [InlineData("kind: Pod\nspec: {containers: []}\n")]
    public void What_is_no_pod_is_refused(string text) => Assert.Throws<FormatException>(() => StaticManifest.Parse(text, "n"));
}
