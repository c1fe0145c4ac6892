using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Scheduler.Tests;

public sealed class PodInfoTests
{
    [Fact]
    public void A_pod_that_is_kept_only_by_finalizers_takes_no_room()
    {
        Assert.True(Make.Info(new Pod { Metadata = new() { DeletionGracePeriodSeconds = 0 } }).IsTerminal);
        Assert.False(Make.Info(new Pod { Metadata = new() { DeletionGracePeriodSeconds = 1 } }).IsTerminal);
    }

    [Fact]
    public void The_affinity_of_a_mirror_pod_is_ignored()
    {
        var pod = new Pod { Spec = new() { NodeName = "a", Affinity = new() { PodAntiAffinity = new() } } };
        var mirror = new ObjectMeta { Annotations = new Dictionary<string, string> { ["kubernetes.io/config.mirror"] = "x" } };
        Assert.True(Make.Info(pod).HasAffinity);
        Assert.False(Make.Info(pod with { Metadata = mirror }).HasAffinity);
    }

    [Fact]
    public void Of_a_pod_with_a_node_only_what_matters_to_others_is_kept()
    {
        var pod = Labelled("p", "a").Using("data");
        var info = Make.Info(pod with { Status = new PodStatus { PodIP = "10.1.1.1", StartTime = DateTimeOffset.UnixEpoch } });
        Assert.Equal(("default/p", "a", 100), (info.Key, info.NodeName, info.Requests.MilliCpu));
        Assert.Equal(["data"], info.Claims.Select(c => c.Name));
        Assert.Equal(DateTimeOffset.UnixEpoch, info.StartTime);
        Assert.Empty(info.Spec.Containers);
        Assert.Null(info.Status.PodIP);
    }

    private static Pod Labelled(string name, string node)
    {
        var pod = Make.Pod(name, cpu: "100m", node: node);
        return pod with { Metadata = pod.Metadata! with { Labels = new Dictionary<string, string> { ["app"] = "pod-info-tests" } } };
    }
}
