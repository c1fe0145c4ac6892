using MiniKube.ControlPlane.Scheduler.Plugins;
using MiniKube.ControlPlane.Scheduler.Plugins.InterPodAffinity;
using MiniKube.ControlPlane.Scheduler.Plugins.Volumes;
using MiniKube.ControlPlane.Scheduler.Profiles;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Scheduler.Tests.Placement;

public sealed class PluginArgumentTests
{
    [Theory]
    [InlineData("InterPodAffinity", "hardPodAffinityWeight: -1", "not in valid range")]
    [InlineData("InterPodAffinity", "hardPodAffinityWeight: 101", "not in valid range")]
    [InlineData("PodTopologySpread", "defaultConstraints: [{maxSkew: 1}]", "defaultConstraints[0].topologyKey")]
    [InlineData("NodeResourcesFit", "scoringStrategy: {colour: blue}", "colour")]
    [InlineData("NodeResourcesFit", "scoringStrategy: {resources: [{name: cpu, colour: blue}]}", "colour")]
    [InlineData("NodeResourcesFit", "scoringStrategy: {resources: [{name: cpu, weight: 101}]}", "resource weight")]
    public void Wrong_arguments_are_refused(string plugin, string arguments, string message) =>
        Assert.Contains(message, Assert.Throws<ConfigurationException>(() => Read(plugin, arguments)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("shape: [{utilization: 0}, {utilization: 50}, {utilization: 50}]", "increasing order")]
    [InlineData("shape: [{utilization: 101}]", "not in the range 0-100")]
    [InlineData("shape: [{score: 11}]", "not in the range 0-10")]
    [InlineData("shape: [{colour: blue}]", "colour")]
    [InlineData("shape: [{score: 1}], colour: blue", "colour")]
    public void Wrong_shapes_are_refused(string ratio, string message) =>
        Assert.Contains(message, Assert.Throws<ConfigurationException>(() => Shape(ratio)).Message, StringComparison.Ordinal);

    [Fact]
    public void A_shape_is_scaled_to_100_and_is_linear_between_later_points() =>
        Assert.Equal(40, Shape("shape: [{utilization: 20, score: 2}, {utilization: 60, score: 10}]").Score(30));

    [Fact]
    public void The_preferences_of_running_pods_count_by_default()
    {
        Assert.Equal(new AffinityArguments(100, false), Read("InterPodAffinity", "hardPodAffinityWeight: 100"));
        Assert.Equal(new AffinityArguments(1, false), AffinityArguments.Default);
    }

    [Fact]
    public void Balance_is_scored_over_the_named_resources() =>
        Assert.Equal(["cpu", "example.com/gpu"],
            (IReadOnlyList<string>)Read("NodeResourcesBalancedAllocation", "resources: [{name: cpu}, {name: example.com/gpu}]"));

    [Fact]
    public void A_bind_timeout_of_zero_and_a_resource_weight_of_100_are_accepted()
    {
        Assert.Equal(TimeSpan.Zero, ((VolumeArguments)Read("VolumeBinding", "bindTimeoutSeconds: 0")).BindTimeout);
        Assert.IsType<FitArguments>(Read("NodeResourcesFit", "scoringStrategy: {resources: [{name: cpu, weight: 100}]}"));
    }

    /// <summary>The arguments as the plugin gets them from a configuration file.</summary>
    internal static object Read(string plugin, string arguments) => ConfigurationReader.Read(new StringReader($$"""
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        profiles:
        - pluginConfig:
          - name: {{plugin}}
            args: { {{arguments}} }
        """)).Profiles[0].Arguments[plugin];

    private static UtilizationShape Shape(string ratio)
    {
        var strategy = $"scoringStrategy: {{type: RequestedToCapacityRatio, requestedToCapacityRatio: {{ {ratio} }} }}";
        return ((FitArguments)Read("NodeResourcesFit", strategy)).Strategy.Shape!;
    }
}
