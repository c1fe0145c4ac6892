using MiniKube.ControlPlane.ControllerManager.Controllers.Namespaces;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.Namespaces;

public sealed class NamespaceConditionsTests
{
    [Fact]
    public void NamespaceSaysWhatHoldsItAndKeepsTransitionTimes()
    {
        var held = NamespaceConditions.For(
            new NamespaceContent
            {
                Remaining = new Dictionary<string, int> { ["pods."] = 2 },
                Finalizers = new Dictionary<string, int> { ["example.org/hold"] = 1 },
            }, null, Now);
        Assert.Equal("Some resources are remaining: pods. has 2 resource instances",
            held.Single(c => c.Type == "NamespaceContentRemaining").Message);
        Assert.Equal("Some content in the namespace has finalizers remaining: example.org/hold in 1 resource instances",
            held.Single(c => c.Type == "NamespaceFinalizersRemaining").Message);
        var later = NamespaceConditions.For(new NamespaceContent(), held, Now.AddMinutes(1));
        Assert.Equal(Now, later.Single(c => c.Type == "NamespaceDeletionDiscoveryFailure").LastTransitionTime!.Value.Value);
        Assert.Equal(("False", "ContentRemoved", Now.AddMinutes(1)),
            later.Where(c => c.Type == "NamespaceContentRemaining")
                .Select(c => (c.Status, c.Reason, c.LastTransitionTime!.Value.Value))
                .Single());
        Assert.False(NamespaceConditions.Same(held, later));
    }
}
