using MiniKube.Testing.Comparing;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Planning;

namespace MiniKube.Testing.Tests.Exploring;

/// <summary>How damage is described for the file of accepted findings.</summary>
public sealed class SymptomsTests
{
    private static readonly Symptoms Shop = new(["orders", "orders-eu"], ["credentials"]);

    [Fact]
    public void A_difference_loses_its_names_and_values()
    {
        (Difference Difference, string Damage)[] cases =
        [
            (new MissingObject(In("secrets", "orders")), "secrets NAME is missing"),
            (new ExtraObject(In("secrets", "orders-eu-tls")), "secrets NAME-tls should not exist"),
            (new MissingObject(In("secrets", "credentials")), "secrets NAME is missing"),
            (new MissingObject(new("clusterroles", "", "system:orders")), "clusterroles system:NAME is missing"),
            (new WrongCount(In("pods", "orders-<hash>-*"), 10, 9), "pods NAME-ID-ID: too many"),
            (new WrongCount(In("pods", "orders-*"), 1, 2), "pods NAME-ID: too few"),
            (new NeedlessReplacement(In("pods", "orders-0")), "pods NAME-ID was replaced"),
            (new Removal(In("pods", "orders-*"), 3, IsReplaced: false), "pods NAME-ID was deleted"),
            (new WrongField(In("configmaps", "all"), "data.orders", null, "x"), "configmaps all: data.NAME is missing"),
            (new WrongField(In("configmaps", "all"), "data.orders", "x", null), "configmaps all: data.NAME should not exist"),
            (new WrongField(In("widgets", "orders"), "status.items[3].state", "a", "b"), "widgets NAME: status.items[].state differs"),
            (new WrongField(In("widgets", "a"), "metadata.labels.orders.io/x", "1", "2"), "widgets a: metadata.labels.orders.io/x differs"),
            (new LostValue(In("services", "orders"), "status.ip", false, true) { Values = ("a", "b") }, "services NAME: status.ip changed"),
            (new RefusedWrite(In("jobs", "orders"), "update jobs shop/orders", "immutable"), "update jobs NAME was refused: immutable"),
        ];

        Assert.Equal(cases.Select(c => c.Damage), Shop.Describe(new WrongState([.. cases.Select(c => c.Difference)], Step: 1)));

        static ObjectName In(string resource, string name) => new(resource, "shop", name);
    }

    [Fact]
    public void A_loop_is_described_by_its_frequent_writes_without_their_users()
    {
        var loop = new EndlessWrites(
        [
            new("system:serviceaccount:shop:manager", "update", "widgets/status shop/orders", 93),
            new("system:serviceaccount:shop:manager", "patch", "secrets shop/orders", 12),
            new("system:kube-scheduler", "create", "pods/binding shop/orders-0", 1),
        ]);

        Assert.Equal(["never rests: update widgets/status NAME", "never rests: patch secrets NAME"], Shop.Describe(loop));
    }

    [Fact]
    public void A_script_is_described_by_its_errors_so_that_another_error_is_another_finding() => Assert.Equal(
        ["scenario fails: `./test` fails:", "scenario fails: error: NAME is not ready after ID"],
        Shop.Describe(new FailedScenario("`./test` fails:\nok\nerror: orders is not ready after 61s\n(exit code 1)")));

    [Fact]
    public void Accepted_damage_does_not_hide_a_failed_check_in_the_same_run()
    {
        var options = new ExploreOptions { Accepts = symptom => symptom.Damage == "configmaps a is missing" };
        var experiment = new Experiment(options) { Expected = new(new(RunScript.Objects("a"))) };
        var run = Writes.RunOf("operator create configmaps a") with { State = new([]) };
        var trial = new TrialPlan(run, run).All().First();

        Assert.Equal("crash after create configmaps", trial.Kind);
        Assert.True(experiment.IsAccepted(trial, run));
        Assert.False(experiment.IsAccepted(trial, run with { Failure = new FailedCheck("the data is gone") }));
    }
}
