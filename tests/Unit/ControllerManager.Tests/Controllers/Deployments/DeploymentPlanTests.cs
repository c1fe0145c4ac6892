using MiniKube.ControlPlane.ControllerManager.Controllers.Deployments;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.Deployments;

public sealed class DeploymentPlanTests
{
    [Theory]
    [InlineData(int.MaxValue, "25%")]
    [InlineData(3, "2147483647")]
    [InlineData(200, "2000000000%")]
    public void TheSurgeDoesNotOverflow(int replicas, string surge) =>
        Assert.Equal(replicas, new DeploymentWorld(Deployment(replicas, "v1", Parse(surge))).Step().Create!.Spec!.Replicas);

    [Fact]
    public void TheFailureOfTheCurrentSetIsShownFirst()
    {
        var (old, current) = (Failing("old"), Failing("current"));
        var status = DeploymentStatusPlan.For(Deployment(3, "v2"), [old, current], current, progress: true, Now);
        Assert.Equal("current", DeploymentStatusPlan.Find(status, "ReplicaFailure")!.Message);

        static ReplicaSet Failing(string name) => new()
        {
            Metadata = new() { Name = name },
            Status = new() { Conditions = [new() { Type = "ReplicaFailure", Status = "True", Message = name }] },
        };
    }

    [Fact]
    public void FirstStepCreatesTheFullSetUnderAHashOfTheTemplate()
    {
        var actions = new DeploymentWorld(Deployment(3, "v1")).Step();
        var hash = TemplateFingerprint.Hash(Template("v1"), null);
        var set = actions.Create!;
        Assert.Equal("web-" + hash, set.Metadata!.Name);
        Assert.Equal(3, set.Spec!.Replicas);
        Assert.Equal(hash, set.Metadata.Labels!["pod-template-hash"]);
        Assert.Equal(hash, set.Spec.Selector!.MatchLabels!["pod-template-hash"]);
        Assert.Equal(hash, set.Spec.Template!.Metadata!.Labels!["pod-template-hash"]);
        Assert.Equal(("1", "3", "4"),
            (set.Metadata.Annotations![RevisionAnnotations.Revision], set.Metadata.Annotations[RevisionAnnotations.DesiredReplicas],
                set.Metadata.Annotations[RevisionAnnotations.MaxReplicas]));
        Assert.Equal("1", actions.Revision);
        Assert.Contains(actions.Status.Conditions!, c => c is { Type: "Progressing", Status: "True", Reason: "NewReplicaSetCreated" });
    }

    [Theory]
    [InlineData(3, "25%", "25%")]
    [InlineData(10, "25%", "25%")]
    [InlineData(10, "0", "1")]
    [InlineData(4, "100%", "0")]
    [InlineData(1, "25%", "25%")]
    public void RollingUpdateEndsOnTheNewTemplateAndStaysWithinItsBounds(int replicas, string surge, string unavailable)
    {
        var world = new DeploymentWorld(Deployment(replicas, "v1", Parse(surge), Parse(unavailable)));
        world.Settle();
        Assert.Equal("NewReplicaSetAvailable", world.Condition("Progressing").Reason);
        world.SetImage("v2");
        world.Watermark();
        world.Settle();
        var bounds = RolloutBounds.Of(world.Deployment);
        Assert.InRange(world.MostPods, replicas, bounds.MaxTotal);
        Assert.InRange(world.LeastAvailable, bounds.MinAvailable, bounds.MaxTotal);
        Assert.Equal((0, replicas), (world.SetOf("v1").Spec!.Replicas, world.SetOf("v2").Spec!.Replicas));
        Assert.Equal("2", world.Deployment.Metadata!.Annotations![RevisionAnnotations.Revision]);
        var progressing = world.Condition("Progressing");
        Assert.Equal(("True", "NewReplicaSetAvailable"), (progressing.Status, progressing.Reason));
        Assert.Equal($"ReplicaSet \"{world.SetOf("v2").Metadata!.Name}\" has successfully progressed.", progressing.Message);
        Assert.True(DeploymentStatusPlan.IsComplete(world.Deployment, world.Deployment.Status!));
    }

    [Fact]
    public void PodsThatAreBeingScaledAwayDoNotCountAsAvailable()
    {
        var world = new DeploymentWorld(Deployment(10, "v1"));
        world.Settle();
        world.Broken.Add("v2");
        world.SetImage("v2");
        world.Settle();
        var (old, current) = (world.SetOf("v1"), world.SetOf("v2"));
        old = old with { Spec = old.Spec! with { Replicas = 7 }, Status = old.Status! with { AvailableReplicas = 8 } };
        current = current with { Spec = current.Spec! with { Replicas = 6 }, Status = current.Status! with { AvailableReplicas = 2 } };

        var actions = DeploymentPlan.For(world.Deployment, [old, current], new Dictionary<string, int>(), Now);

        var update = Assert.Single(actions.Update);
        Assert.Equal((old.Name, 6), (update.Set.Name, update.After));
    }

    [Fact]
    public void ARolloutEndsAlthoughAdmissionRemovesAnAnnotationFromItsSets()
    {
        var deployment = Deployment(4, "v1");
        var annotations = new Dictionary<string, string> { ["author"] = "ann" };
        var world = new DeploymentWorld(deployment with { Metadata = deployment.Metadata! with { Annotations = annotations } });
        world.Settle();
        world.SetImage("v2");

        for (var step = 0; step < 20; step++)
        {
            world.Step();
            var set = world.Sets[^1];
            var admitted = set.Annotations.Where(a => a.Key != "author").ToDictionary();
            world.Sets[^1] = set with { Metadata = set.Metadata! with { Annotations = admitted } };
        }

        Assert.Equal((0, 4), (world.SetOf("v1").Spec!.Replicas, world.SetOf("v2").Spec!.Replicas));
    }

    [Fact]
    public void UndoReusesTheOldSetUnderANewRevisionAndRemembersTheOldOne()
    {
        var world = new DeploymentWorld(Deployment(3, "v1"));
        world.Settle();
        world.SetImage("v2");
        world.Settle();
        world.SetImage("v1");
        world.Settle();
        Assert.Equal(2, world.Sets.Count);
        var set = world.SetOf("v1");
        Assert.Equal(("3", "1"),
            (set.Metadata!.Annotations![RevisionAnnotations.Revision], set.Metadata.Annotations[RevisionAnnotations.History]));
        Assert.Equal(3, set.Spec!.Replicas);
    }

    [Fact]
    public void BrokenImageStopsAtTheBoundsAndTimesOut()
    {
        var world = new DeploymentWorld(Deployment(4, "v1"));
        world.Settle();
        world.Broken.Add("v2");
        world.SetImage("v2");
        world.Settle();
        Assert.Equal(3, world.SetOf("v1").Spec!.Replicas);
        Assert.Equal(2, world.SetOf("v2").Spec!.Replicas);
        var actions = world.Step();
        Assert.NotNull(actions.CheckAgainAt);
        world.Clock = actions.CheckAgainAt!.Value;
        world.Settle();
        Assert.Equal(("False", "ProgressDeadlineExceeded"), (world.Condition("Progressing").Status, world.Condition("Progressing").Reason));
        Assert.Equal(("True", "MinimumReplicasAvailable"), (world.Condition("Available").Status, world.Condition("Available").Reason));
        Assert.Null(world.Step().CheckAgainAt);
    }

    [Fact]
    public void ARolloutHasADeadlineEvenIfItsFirstStatusWasNotWritten()
    {
        var world = new DeploymentWorld(Deployment(3, "v1"));
        world.Settle();
        world.Broken.Add("v2");
        world.SetImage("v2");
        var before = world.Deployment;
        world.Step();

        world.Deployment = before;
        world.Settle();

        Assert.NotNull(world.Step().CheckAgainAt);
    }

    [Fact]
    public void PausedDeploymentScalesButDoesNotRoll()
    {
        var world = new DeploymentWorld(Deployment(3, "v1"));
        world.Settle();
        world.Deployment =
            world.Deployment with { Spec = world.Deployment.Spec! with { Paused = true, Replicas = 5, Template = Template("v2") } };
        world.Settle();
        Assert.Equal(5, Assert.Single(world.Sets).Spec!.Replicas);
        Assert.Equal(("Unknown", "DeploymentPaused"), (world.Condition("Progressing").Status, world.Condition("Progressing").Reason));
        world.Deployment = world.Deployment with { Spec = world.Deployment.Spec! with { Paused = false } };
        world.Settle();
        Assert.Equal(5, world.SetOf("v2").Spec!.Replicas);
    }

    [Fact]
    public void ScalingInTheMiddleOfARolloutKeepsProportions()
    {
        var world = new DeploymentWorld(Deployment(10, "v1", 3, 2));
        world.Settle();
        world.Broken.Add("v2");
        world.SetImage("v2");
        world.Settle();
        Assert.Equal((8, 5), (world.SetOf("v1").Spec!.Replicas, world.SetOf("v2").Spec!.Replicas));
        world.Scale(20);
        world.Step();
        Assert.Equal(23, world.Sets.Sum(s => s.Spec!.Replicas));
        Assert.Equal((14, 9), (world.SetOf("v1").Spec!.Replicas, world.SetOf("v2").Spec!.Replicas));
    }

    [Fact]
    public void RecreateWaitsForTheLastOldPod()
    {
        var deployment = Deployment(2, "v1");
        deployment = deployment with { Spec = deployment.Spec! with { Strategy = new DeploymentStrategy { Type = "Recreate" } } };
        var world = new DeploymentWorld(deployment);
        world.Settle();
        world.SetImage("v2");
        var first = DeploymentPlan.For(world.Deployment, world.Sets, new Dictionary<string, int> { ["rs1"] = 2 }, Now);
        Assert.Null(first.Create);
        Assert.Equal(0, Assert.Single(first.Update).After);
        Assert.Null(Created(inStatus: 0, pods: 1));
        Assert.Null(Created(inStatus: 1, pods: 0));
        Assert.Equal(2, Created(inStatus: 0, pods: 0)!.Spec!.Replicas);

        ReplicaSet? Created(int inStatus, int pods) => DeploymentPlan.For(world.Deployment,
            [first.Update[0].Set with { Status = new() { Replicas = inStatus } }],
            new Dictionary<string, int> { ["rs1"] = pods }, Now).Create;
    }

    [Fact]
    public void HistoryLimitRemovesTheOldestIdleSets()
    {
        var deployment = Deployment(1, "v1");
        var world = new DeploymentWorld(deployment with { Spec = deployment.Spec! with { RevisionHistoryLimit = 1 } });
        world.Settle();
        foreach (var image in (string[])["v2", "v3", "v4"])
        {
            world.SetImage(image);
            world.Settle();
        }
        Assert.Equal(["v3", "v4"], world.Sets.Select(s => s.Spec!.Template!.Spec!.Containers[0].Image));
    }

    [Fact]
    public void FingerprintIgnoresKeyOrderHashLabelAndEmptyLists()
    {
        var one = Template(
            "v1") with
        {
            Metadata =
                new ObjectMeta { Labels = new Dictionary<string, string> { ["a"] = "1", ["b"] = "2", ["pod-template-hash"] = "x" } }
        };
        var other = Template("v1") with
        {
            Metadata = new ObjectMeta { Labels = new Dictionary<string, string> { ["b"] = "2", ["a"] = "1" } },
            Spec = new PodSpec { Volumes = [], Containers = [new Container { Name = "c", Image = "v1" }] },
        };
        Assert.True(TemplateFingerprint.Same(one, other));
        Assert.False(TemplateFingerprint.Same(one, Template("v2")));
        Assert.NotEqual(TemplateFingerprint.Hash(one, null), TemplateFingerprint.Hash(one, 1));
    }

    // The names of existing ReplicaSets depend on these values.
    [Theory]
    [InlineData(null, "548df6b887")]
    [InlineData(0, "548df6b887")] // the first status of a StatefulSet sets the count to 0
    [InlineData(1, "6c885ccdbc")]
    public void TheHashOfATemplateStaysTheSame(int? collisions, string hash) =>
        Assert.Equal(hash, TemplateFingerprint.Hash(Template("v1"), collisions));

    private static IntOrString Parse(string text) => int.TryParse(text, out var number) ? number : text;
}
