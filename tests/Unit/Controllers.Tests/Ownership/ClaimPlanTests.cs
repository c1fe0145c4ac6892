using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.Controllers.Tests.Ownership;

public sealed class ClaimPlanTests
{
    [Fact]
    public void Matching_orphans_are_adopted_and_objects_that_no_longer_match_are_released()
    {
        var owner = new ConfigMap { Metadata = new ObjectMeta { Namespace = "default", Name = "web", Uid = "own" } };
        var plan = ClaimPlan<Pod>.For(owner, Selector.Parse("app=web"),
            [Pod("mine", "web", "own"), Pod("relabelled", "other", "own"), Pod("theirs", "web", "else"), Pod("orphan", "web"),
                Deleting(Pod("dying", "web")), Pod("stranger", "other")]);
        Assert.Equal(["mine"], plan.Keep.Select(p => p.Name));
        Assert.Equal(["orphan"], plan.Adopt.Select(p => p.Name));
        Assert.Equal(["relabelled"], plan.Release.Select(p => p.Name));
    }

    private static Pod Deleting(Pod pod) => pod with { Metadata = pod.Metadata! with { DeletionTimestamp = DateTimeOffset.UnixEpoch } };

    private static Pod Pod(string name, string app, string? owner = null) => new()
    {
        Metadata = new ObjectMeta
        {
            Namespace = "default",
            Name = name,
            Labels = new Dictionary<string, string> { ["app"] = app },
            OwnerReferences = owner is null
                ? null
                : [new OwnerReference { Kind = "ConfigMap", Name = "web", Uid = owner, Controller = true }],
        },
    };
}
