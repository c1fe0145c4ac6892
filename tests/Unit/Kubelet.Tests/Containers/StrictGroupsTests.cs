using static MiniKube.Kubelet.Tests.Samples;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Kubelet.Tests.Containers;

/// <summary><c>supplementalGroupsPolicy: Strict</c> is passed to a runtime that knows it, and to no other.</summary>
public sealed class StrictGroupsTests
{
    private static readonly Pod Strict =
        Pod(Container("main")).With(spec => spec with { SecurityContext = new() { SupplementalGroupsPolicy = "Strict" } });

    [Theory]
    [InlineData(null, "SupplementalGroupsPolicyNotSupported")]
    [InlineData(false, "SupplementalGroupsPolicyNotSupported")]
    [InlineData(true, null)]
    public void The_features_of_the_node_decide_the_admission(bool? isSupported, string? reason)
    {
        var features = isSupported is null ? null : new NodeFeatures { SupplementalGroupsPolicy = isSupported };
        var node = new KubeNode { Status = new() { NodeInfo = new(), Features = features } };

        Assert.Equal(reason, PodAdmission.Check(Strict, [], new Dictionary<string, Quantity>(StringComparer.Ordinal), node)?.Reason);
    }

    [Fact]
    public async Task The_pod_starts_only_on_a_runtime_that_has_the_feature()
    {
        await using var world = new WorkerWorld();
        world.Start(Strict);
        await world.HearAsync("Warning FailedCreatePodSandBox: Failed to create pod sandbox: "
            + "SupplementalGroupsPolicy=Strict is not supported in this node");
        Assert.DoesNotContain("start main", world.Runtime.Calls);

        world.Runtime.Features = new() { SupplementalGroupsPolicy = true };

        await world.SeeLaterAsync((status, _) => status.ContainerStatuses?[0].State?.Running is not null);
    }

    [Fact]
    public void The_runtime_gets_the_policy()
    {
        var context = SecurityContexts.Build(Strict, Strict.Spec!.Containers![0], new ImageUser(0, ""), "/profiles");

        Assert.Equal(Cri.SupplementalGroupsPolicy.Strict, context.SupplementalGroupsPolicy);
    }
}
