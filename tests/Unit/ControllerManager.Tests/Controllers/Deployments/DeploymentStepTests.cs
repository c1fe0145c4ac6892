using MiniKube.ControlPlane.ControllerManager.Controllers.Deployments;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.Deployments;

/// <summary>Single steps of a Deployment of 10 pods with the image v9, of which 8 must be available and 13 may exist.</summary>
public sealed class DeploymentStepTests
{
    private static readonly Deployment Web = Deployment(10, "v9", 3, 2);

    [Fact]
    public void OldPodsThatAreUnavailableGoFirst() =>
        Assert.Equal("v1:3 v2:0", Sizes(Plan(Web, Set(1, 4, 4), Set(2, 4, 0), Set(9, 5, 5))));

    [Fact]
    public void OldSetsShareWhatTheMinimumAvailabilityAllows()
    {
        Assert.Equal("v1:0 v2:3", Sizes(Plan(Web, Set(1, 2, 2), Set(2, 6, 6), Set(9, 5, 5))));
        Assert.Equal("v1:0 v2:5", Sizes(Plan(Web, Set(1, 2, 0), Set(2, 6, 0), Set(9, 5, 3))));
    }

    [Fact]
    public void ACurrentSetThatIsTooLargeShrinks() => Assert.Equal("v9:10", Sizes(Plan(Web, Set(9, 12, 12))));

    [Fact]
    public void ADeletedDeploymentCreatesAndScalesNothing()
    {
        var actions = Plan(Web with { Metadata = Web.Metadata! with { DeletionTimestamp = Now } }, Set(1, 12, 12));
        Assert.Equal((null, "", null), (actions.Create, Sizes(actions), actions.CheckAgainAt));
    }

    [Fact]
    public void RecreateScalesUpASetThatExists() =>
        Assert.Equal("v9:10", Sizes(Plan(Web with { Spec = Web.Spec! with { Strategy = new() { Type = "Recreate" } } }, Set(9, 0, 0))));

    [Fact]
    public void MinReadySecondsReachTheCurrentSet() => Assert.Equal(30,
        Assert.Single(Plan(Web with { Spec = Web.Spec! with { MinReadySeconds = 30 } }, Set(9, 10, 10)).Update).Set.Spec!.MinReadySeconds);

    [Fact]
    public void ANewSetKeepsTheLabelsAndTheSelector()
    {
        var spec = Plan(Web).Create!.Spec!;
        Assert.Equal(("web", "web"), (spec.Selector!.MatchLabels!["app"], spec.Template!.Metadata!.Labels!["app"]));
    }

    [Fact]
    public void TheNameOfASetIsShortenedToTheLimit() =>
        Assert.Equal(253, Plan(Web with { Metadata = Web.Metadata! with { Name = new string('a', 253) } }).Create!.Name.Length);

    [Theory]
    [InlineData(false, 10, "v1")]
    [InlineData(false, 9, "")]
    [InlineData(true, 9, "v1")]
    public void HistoryIsRemovedAfterARolloutAndDuringAPause(bool paused, int available, string deleted)
    {
        var deployment = Web with { Spec = Web.Spec! with { Paused = paused, RevisionHistoryLimit = 0 } };
        Assert.Equal(deleted, Images(Plan(deployment, Set(1, 0, 0), Set(9, 10, available)).Delete));
    }

    [Fact]
    public void HistoryThatMayStillHavePodsIsKept()
    {
        var deployment = Web with { Spec = Web.Spec! with { Paused = true, RevisionHistoryLimit = 0 } };
        var (draining, unseen) = (Set(1, 0, 0) with { Status = new() { Replicas = 1 } }, Set(2, 0, 0));
        unseen = unseen with { Metadata = unseen.Metadata! with { Generation = 2 } };
        Assert.Equal("v3", Images(Plan(deployment, draining, unseen, Set(3, 0, 0), Set(9, 10, 10)).Delete));
    }

    [Fact]
    public void ANewSetGetsTheNextRevision() => Assert.Equal("6", Plan(Web, Set(1, 0, 0), Set(5, 10, 10)).Revision);

    [Fact]
    public void ANewSetKeepsTheAnnotationsOfTheTemplate()
    {
        var template = Template("v9") with { Metadata = new() { Annotations = App } };
        Assert.Equal(App, Plan(Web with { Spec = Web.Spec! with { Template = template } }).Create!.Spec!.Template!.Metadata!.Annotations);
    }

    [Fact]
    public void RecreateDoesNotWaitForPodsOfTheCurrentSet()
    {
        var deployment = Web with { Spec = Web.Spec! with { Strategy = new() { Type = "Recreate" } } };
        Assert.Equal("v9:10", Sizes(DeploymentPlan.For(deployment, [Set(9, 4, 4)], new Dictionary<string, int> { ["rs9"] = 4 }, Now)));
    }

    [Fact]
    public void RecreateWaitsForOldSetsThatHaveNotReportedTheirPodsYet()
    {
        var deployment = Web with { Spec = Web.Spec! with { Strategy = new() { Type = "Recreate" } } };
        var actions = Plan(deployment, Set(1, 5, 0) with { Status = new() }, Set(2, 5, 0) with { Status = new() });
        Assert.Equal((null, "v1:0 v2:0"), (actions.Create, Sizes(actions)));
    }

    [Fact]
    public void AnEmptySetFromBeforeAScalingDoesNotBlockARollout()
    {
        var empty = DeploymentPlan.NewReplicaSet(Deployment(4, "v1"), 0, 1);
        Assert.NotNull(Plan(Web, empty, Set(2, 10, 10)).Create);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void MinReadySecondsAreRemovedFromTheCurrentSetEvenDuringAPause(bool paused)
    {
        var current = Set(9, 10, 10);
        var actions = Plan(Web with { Spec = Web.Spec! with { Paused = paused } },
            current with { Spec = current.Spec! with { MinReadySeconds = 30 } });
        Assert.Equal(0, Assert.Single(actions.Update).Set.Spec!.MinReadySeconds ?? 0);
    }

    [Theory]
    [InlineData(10, "v1")]
    [InlineData(12, "")]
    public void HistoryThatItsControllerHasSeenIsRemovedButNotDuringAScaling(int replicas, string deleted)
    {
        var old = Set(1, 0, 0);
        old = old with { Metadata = old.Metadata! with { Generation = 2 }, Status = new() { ObservedGeneration = 2 } };
        var deployment = Web with { Spec = Web.Spec! with { Replicas = replicas, RevisionHistoryLimit = 0 } };
        Assert.Equal(deleted, Images(Plan(deployment, old, Set(9, 10, 10)).Delete));
    }

    [Theory]
    [InlineData("0", "v2", "Rolled back deployment \"web\" to revision 2")]
    [InlineData("1", "v1", "Rolled back deployment \"web\" to revision 1")]
    [InlineData("5", "v9", "Unable to find the revision to rollback to.")]
    [InlineData("9", "v9", "The rollback revision contains the same template as current deployment \"web\"")]
    public void TheRollbackAnnotationRestoresATemplateAndIsRemoved(string revision, string image, string message)
    {
        var annotations = new Dictionary<string, string> { [RevisionAnnotations.RollbackTo] = revision };
        var deployment = Web with { Metadata = Web.Metadata! with { Annotations = annotations } };
        var rollback = Plan(deployment, Set(1, 0, 0), Set(2, 0, 0), Set(9, 10, 10)).Rollback!;
        var template = rollback.Deployment.Spec!.Template!;
        Assert.Equal((image, message), (template.Spec!.Containers[0].Image, rollback.Message));
        Assert.Equal(App, template.Metadata!.Labels);
        Assert.Empty(rollback.Deployment.Annotations);
    }

    [Fact]
    public void TheHistoryOfRevisionsLosesItsOldestEntriesAt2000Characters()
    {
        var history = string.Join(',', Enumerable.Range(1000, 400));
        var annotations =
            new Dictionary<string, string> { [RevisionAnnotations.Revision] = "1400", [RevisionAnnotations.History] = history };
        var set = new ReplicaSet { Metadata = new() { Annotations = annotations } };
        Assert.Equal(string.Join(',', Enumerable.Range(1001, 400)),
            RevisionAnnotations.ForCurrent(Web, set, 1402)[RevisionAnnotations.History]);
    }

    [Fact]
    public void UnavailableAndSparePodsAreRemovedInTwoScalings() =>
        Assert.Equal([7, 3], Assert.Single(Plan(Web, Set(1, 8, 7), Set(9, 5, 5)).Update).Sizes);

    [Fact]
    public void AScalingEndsIfTheOnlyActiveSetHasTheNewSizeAlready()
    {
        var update = Assert.Single(Plan(Web with { Spec = Web.Spec! with { Replicas = 7 } }, Set(1, 7, 7)).Update);
        Assert.Equal("7", update.Set.Annotations[RevisionAnnotations.DesiredReplicas]);
    }

    [Fact]
    public void ANewSurgeAloneChangesNoSet() => Assert.Empty(Plan(Deployment(10, "v9", 5, 2), Set(9, 10, 10)).Update);

    private static DeploymentActions Plan(Deployment deployment, params ReplicaSet[] sets) =>
        DeploymentPlan.For(deployment, sets, new Dictionary<string, int>(), Now);

    private static ReplicaSet Set(int revision, int size, int available)
    {
        var set = DeploymentPlan.NewReplicaSet(Web with { Spec = Web.Spec! with { Template = Template($"v{revision}") } }, size, revision);
        return set with
        {
            Metadata = set.Metadata! with { Uid = $"rs{revision}", CreationTimestamp = Now.AddSeconds(revision) },
            Status = new() { Replicas = size, ReadyReplicas = available, AvailableReplicas = available },
        };
    }

    private static string Sizes(DeploymentActions actions) =>
        string.Join(' ', actions.Update.Select(u => $"{Images([u.Set])}:{u.After}").Order(StringComparer.Ordinal));

    private static string Images(IEnumerable<ReplicaSet> sets) =>
        string.Join(' ', sets.Select(s => s.Spec!.Template!.Spec!.Containers[0].Image));
}
