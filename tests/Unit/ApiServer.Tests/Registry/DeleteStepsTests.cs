using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ApiServer.Tests.Registry;

public sealed class DeleteStepsTests
{
    private static readonly DateTimeOffset Now = Requests.Now;

    [Fact]
    public void WithoutFinalizersAnObjectGoesAtOnce() => Assert.Equal(DeleteStep.Remove, Plan("apps", "deployments", Object()));

    [Theory]
    [InlineData("Foreground", "foregroundDeletion")]
    [InlineData("Orphan", "orphan")]
    public void ThePolicyBecomesAFinalizer(string policy, string finalizer)
    {
        ApiObject obj = Object();

        Assert.Equal(DeleteStep.Mark, Plan("apps", "deployments", obj, new DeleteOptions { PropagationPolicy = policy }));
        Assert.Equal([finalizer], obj.Metadata.Finalizers);
        Assert.Equal(Now, obj.Metadata.DeletionTimestamp);
        Assert.Equal(0, obj.Metadata.DeletionGracePeriodSeconds);
    }

    [Fact]
    public void BackgroundTakesAnEarlierPolicyBack()
    {
        ApiObject obj = Object("""["foregroundDeletion"]""");

        Assert.Equal(DeleteStep.Remove, Plan("apps", "deployments", obj, new DeleteOptions { PropagationPolicy = "Background" }));
    }

    [Fact]
    public void OthersFinalizersHoldTheObject()
    {
        ApiObject obj = Object("""["example.com/hold"]""");

        Assert.Equal(DeleteStep.Mark, Plan("", "configmaps", obj));
        Assert.True(obj.Metadata.IsBeingDeleted);
    }

    [Fact]
    public void APodIsGivenItsGraceThenALaterDeleteMayOnlyShortenIt()
    {
        ApiObject pod = RunningPod();

        Assert.Equal(DeleteStep.Mark, Plan("", "pods", pod));
        Assert.Equal(30, pod.Metadata.DeletionGracePeriodSeconds);
        Assert.Equal(Now.AddSeconds(30), pod.Metadata.DeletionTimestamp);
        Assert.True(ChangesNothing("pods", pod, new DeleteOptions { GracePeriodSeconds = 60 }));
        Assert.Equal(DeleteStep.Mark, Plan("", "pods", pod, new DeleteOptions { GracePeriodSeconds = 5 }));
        Assert.Equal(Now.AddSeconds(5), pod.Metadata.DeletionTimestamp);
        Assert.Equal(DeleteStep.MarkAndRemove, Plan("", "pods", pod, new DeleteOptions { GracePeriodSeconds = 0 }));
    }

    [Theory]
    [InlineData(600, 1)]
    [InlineData(0, 0)]
    public void AShorterGraceThatIsAlreadyOverEndsNow(long wanted, long given)
    {
        ApiObject pod = RunningPod();
        (pod.Metadata.DeletionTimestamp, pod.Metadata.DeletionGracePeriodSeconds) = (Now.AddHours(1), 7200);

        Plan("", "pods", pod, new DeleteOptions { GracePeriodSeconds = wanted });

        Assert.Equal((Now, given), (pod.Metadata.DeletionTimestamp, pod.Metadata.DeletionGracePeriodSeconds));
    }

    [Theory]
    [InlineData("Foreground", "Orphan", "orphan")]
    [InlineData("Orphan", "Foreground", "foregroundDeletion")]
    [InlineData("Orphan", null, "orphan")]
    [InlineData("Foreground", null, "foregroundDeletion")]
    public void ALaterDeleteMayChooseAnotherPolicy(string first, string? then, string finalizer)
    {
        ApiObject obj = Object();
        Plan("apps", "deployments", obj, new DeleteOptions { PropagationPolicy = first });

        Assert.Equal(DeleteStep.Mark, Plan("apps", "deployments", obj, new DeleteOptions { PropagationPolicy = then }));
        Assert.Equal([finalizer], obj.Metadata.Finalizers);
    }

    [Fact]
    public void WhileAGracePeriodRunsOnlyADeleteThatShortensItMayChooseAnotherPolicy()
    {
        ApiObject pod = RunningPod();
        Plan("", "pods", pod, new DeleteOptions { PropagationPolicy = "Foreground" });

        Assert.True(ChangesNothing("pods", pod, new DeleteOptions { PropagationPolicy = "Orphan" }));
        Assert.Equal(DeleteStep.Mark, Plan("", "pods", pod, new DeleteOptions { PropagationPolicy = "Orphan", GracePeriodSeconds = 5 }));
        Assert.Equal(["orphan"], pod.Metadata.Finalizers);
    }

    [Fact]
    public void ARepeatedDeleteChangesNothing()
    {
        ApiObject obj = Object("""["example.com/hold"]""");
        Plan("", "configmaps", obj);

        Assert.True(ChangesNothing("configmaps", obj, new DeleteOptions()));
    }

    [Fact]
    public void TheGenerationRisesWithTheFirstDelete()
    {
        ApiObject obj = Object();
        obj.Metadata.Generation = 3;
        Plan("apps", "deployments", obj, new DeleteOptions { PropagationPolicy = "Foreground" });
        Plan("apps", "deployments", obj, new DeleteOptions { PropagationPolicy = "Orphan" });

        Assert.Equal(4, obj.Metadata.Generation);
    }

    [Fact]
    public void EventsHaveNoDependentsToWaitFor() =>
        Assert.Equal(DeleteStep.Remove, Plan("", "events", Object(), new DeleteOptions { PropagationPolicy = "Foreground" }));

    private static bool ChangesNothing(string resource, ApiObject obj, DeleteOptions options)
    {
        ApiObject before = obj.Copy();
        return Plan("", resource, obj, options) == DeleteStep.Mark && obj.HasSameContent(before);
    }

    private static ApiObject RunningPod()
    {
        ApiObject pod = Object();
        pod.Edit()["spec"] = new JsonObject { ["nodeName"] = "n", ["terminationGracePeriodSeconds"] = 30 };
        pod.Edit()["status"] = new JsonObject { ["phase"] = "Running" };
        return pod;
    }

    [Fact]
    public void AGracePeriodBeyondTheCalendarIsALongOneAndCanStillBeShortened()
    {
        ApiObject pod = Object();
        pod.Edit()["spec"] = new JsonObject { ["nodeName"] = "n" };

        Assert.Equal(DeleteStep.Mark, Plan("", "pods", pod, new DeleteOptions { GracePeriodSeconds = long.MaxValue }));
        Assert.True(pod.Metadata.DeletionTimestamp > Now.AddYears(50));
        Assert.Equal(DeleteStep.Mark, Plan("", "pods", pod, new DeleteOptions { GracePeriodSeconds = 5 }));
        Assert.Equal(Now.AddSeconds(5), pod.Metadata.DeletionTimestamp);
    }

    private static ApiObject Object(string finalizers = "[]") =>
        new(JsonNode.Parse($$$"""{"metadata":{"name":"x","namespace":"default","uid":"u","finalizers":{{{finalizers}}}}}""")!.AsObject());

    private static DeleteStep Plan(string group, string resource, ApiObject obj, DeleteOptions? options = null)
    {
        RequestContext c = Requests.Context(new InMemoryObjects(), group, resource, "delete", name: "x");
        return DeleteSteps.Plan(c, obj, options ?? new DeleteOptions(), Now);
    }
}
