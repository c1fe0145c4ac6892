using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Plugins;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Scheduler.Tests.Placement;

/// <summary>Filtering and scoring by requests. Each node has 4 of the resources that it offers.</summary>
public sealed class ResourceTests
{
    private const string Gpu = "example.com/gpu";

    [Theory]
    [InlineData("ephemeral-storage", 1, "a")]
    [InlineData("ephemeral-storage", 2, "")]
    [InlineData(Gpu, 1, "a")]
    [InlineData(Gpu, 2, "")]
    public void A_pod_gets_only_what_is_left_of_a_resource(string resource, int amount, string nodes) =>
        Assert.Equal(nodes, Place.Feasible(new NodeResourcesFit(FitArguments.Default), Asking((resource, amount)),
            Offering(resource).With(Make.Info(Asking((resource, 3))))));

    [Fact]
    public void A_pod_fits_a_node_that_is_overcommitted_in_what_it_does_not_request() =>
        Assert.Equal("a", Place.Feasible(new NodeResourcesFit(FitArguments.Default), Asking(("memory", 1)),
            Offering("cpu", "memory").With(Make.Info(Asking(("cpu", 5))))));

    [Theory]
    [InlineData("example.com", "a")]
    [InlineData("example.org", "")]
    public void Only_the_named_groups_of_resources_are_ignored(string group, string nodes) =>
        Assert.Equal(nodes, Place.Feasible(Fit($"ignoredResourceGroups: [{group}]"), Asking((Gpu, 1)), Offering("cpu")));

    [Theory]
    [InlineData(1, 2, true, 56)]
    [InlineData(1, 0, true, 75)]
    [InlineData(1, 2, false, 75)]
    [InlineData(0, 2, true, 61)]
    [InlineData(5, 2, true, 37)]
    public void Resources_are_weighted_and_extended_ones_count_only_if_requested_and_offered(int cpu, int gpus, bool offered, long score)
    {
        var fit = Fit("scoringStrategy: {resources: [{name: cpu, weight: 1}, {name: example.com/gpu, weight: 3}]}");
        Assert.Equal([score], Place.Scores(fit, Asking(("cpu", cpu), (Gpu, gpus)), offered ? Offering("cpu", Gpu) : Offering("cpu")));
    }

    [Fact]
    public void A_node_without_any_of_the_scored_resources_gets_no_score() =>
        Assert.Equal([0], Place.Scores(new NodeResourcesFit(FitArguments.Default), Asking((Gpu, 1)), Offering(Gpu)));

    [Theory]
    [InlineData(1, 3, 50)]
    [InlineData(1, 5, 75)] // a resource that scores 0 is left out
    [InlineData(1, 2, 63)] // the mean is rounded
    public void A_shape_scores_the_requested_share_of_each_resource(int cpu, int memory, long score)
    {
        var fit = Fit("scoringStrategy: {type: RequestedToCapacityRatio, "
            + "requestedToCapacityRatio: {shape: [{utilization: 0, score: 10}, {utilization: 100, score: 0}]}}");
        Assert.Equal([score], Place.Scores(fit, Asking(("cpu", cpu), ("memory", memory)), Offering("cpu", "memory")));
    }

    [Theory]
    [InlineData(0, 2, 0, 0, 62)]
    [InlineData(2, 0, 2, 0, 87)]
    [InlineData(2, 2, 0, 0, 62)]
    [InlineData(0, 1, 2, 3, 64)]
    public void Balance_is_scored_by_how_much_the_pod_improves_it(int usedCpu, int cpu, int memory, int gpus, long score)
    {
        var node = Offering("cpu", "memory", Gpu).With(Make.Info(Asking(("cpu", usedCpu))));
        var plugin = new NodeResourcesBalancedAllocation(["cpu", "memory", Gpu]);
        Assert.Equal([score], Place.Scores(plugin, Asking(("cpu", cpu), ("memory", memory), (Gpu, gpus)), node));
    }

    [Theory]
    [InlineData(Gpu, true)]
    [InlineData("cpu", false)]
    public void A_new_device_class_retries_only_pods_that_wait_for_an_extended_resource(string resource, bool retried)
    {
        var hint = Assert.Single(new NodeResourcesFit(FitArguments.Default).Hints, h => h.Events.HasFlag(ClusterEvent.DeviceClass));
        Assert.Equal(retried, hint.Helps!(Make.Info(Asking((resource, 1))), new ClusterChange(ClusterEvent.DeviceClass)));
    }

    private static NodeResourcesFit Fit(string arguments) =>
        new((FitArguments)PluginArgumentTests.Read(NodeResourcesFit.PluginName, arguments));

    private static Pod Asking(params (string Name, int Amount)[] requests)
    {
        var pod = Make.Pod("p");
        var amounts = Make.Amounts([.. requests.Where(r => r.Amount > 0).Select(r => (r.Name, $"{r.Amount}"))]);
        return pod with { Spec = pod.Spec! with { Containers = [new Container { Resources = new() { Requests = amounts } }] } };
    }

    private static NodeInfo Offering(params string[] resources) =>
        Make.Info(Make.Node("a") with { Status = new() { Allocatable = Make.Amounts([.. resources.Append("pods").Select(Four)]) } });

    private static (string, string) Four(string resource) => (resource, "4");
}
