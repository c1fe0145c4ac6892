using MiniKube.Testing.Exploring;

namespace MiniKube.Testing.Tests.Exploring;

/// <summary>How damage is described for the file of accepted findings.</summary>
public sealed class SymptomsTests
{
    private static readonly Symptoms Shop = new(["orders", "orders-eu"], ["credentials"]);

    [Theory]
    [InlineData("secrets shop/orders is missing", "secrets NAME is missing")]
    [InlineData("after step 2: secrets shop/orders-eu-tls should not exist", "secrets NAME-tls should not exist")]
    [InlineData("secrets shop/credentials is missing", "secrets NAME is missing")]
    [InlineData("clusterroles system:orders is missing", "clusterroles system:NAME is missing")]
    [InlineData("pods shop/orders-<hash>-*: found 10, expected 9", "pods NAME-ID-ID: too many")]
    [InlineData("pods shop/orders-*: found 1, expected 2", "pods NAME-ID: too few")]
    [InlineData("pods shop/orders-0 was replaced needlessly: it was deleted and made again (metadata.uid)", "pods NAME-ID was replaced")]
    [InlineData("pods shop/orders-*: 3 were deleted", "pods NAME-ID was deleted")]
    [InlineData("configmaps shop/all: data.orders is missing, expected \"x\"", "configmaps all: data.NAME is missing")]
    [InlineData("configmaps shop/all: data.orders is \"x\", expected nothing", "configmaps all: data.NAME should not exist")]
    [InlineData("widgets shop/orders: status.items[3].state is \"a\", expected \"b\"", "widgets NAME: status.items[].state differs")]
    [InlineData("widgets shop/a: metadata.labels.orders.io/x is 1, expected 2", "widgets a: metadata.labels.orders.io/x differs")]
    [InlineData("services shop/orders: status.ip changed from \"1.1.1.1\" to \"1.1.1.2\"", "services NAME: status.ip changed")]
    [InlineData("update statefulsets.apps shop/orders was refused: immutable", "update statefulsets.apps NAME was refused: immutable")]
    public void A_difference_loses_its_names_and_values(string line, string damage) =>
        Assert.Equal([damage], Shop.Describe(new Failure(FindingKind.DifferentState, line)));

    [Fact]
    public void A_loop_is_described_by_its_frequent_writes_without_their_users() => Assert.Equal(
        ["never rests: update widgets/status NAME", "never rests: patch secrets NAME"],
        Shop.Describe(new Failure(FindingKind.NeverAtRest, """
            these writes go on:
              system:serviceaccount:shop:manager: update widgets/status shop/orders (93 times)
              system:serviceaccount:shop:manager: patch secrets shop/orders (12 times)
              system:kube-scheduler: create pods/binding shop/orders-0 (once)
            """)));

    [Fact]
    public void A_script_is_described_by_its_errors_so_that_another_error_is_another_finding() => Assert.Equal(
        ["scenario fails: `./test` fails:", "scenario fails: error: NAME is not ready after ID"],
        Shop.Describe(new Failure(FindingKind.ScenarioFailed, "`./test` fails:\nok\nerror: orders is not ready after 61s\n(exit code 1)")));

    [Fact]
    public void Accepted_damage_does_not_hide_a_failed_check_in_the_same_run()
    {
        var options = new ExploreOptions { Accepts = symptom => symptom.Damage == "configmaps a is missing" };
        var experiment = new Experiment(null!, null!, null!, options) { Expected = new(new(RunScript.Objects("a"))) };
        var run = Writes.RunOf("operator create configmaps a") with { State = new([]) };
        var trial = new TrialPlan(run, run).All().First();

        Assert.Equal("crash after create configmaps", trial.Kind);
        Assert.True(experiment.IsAccepted(trial, run));
        Assert.False(experiment.IsAccepted(trial, run with { Failure = new(FindingKind.CheckFailed, "the data is gone") }));
    }
}
