using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Scheduler.Cycle;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Plugins;
using MiniKube.ControlPlane.Scheduler.Profiles;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Scheduler.Tests;

public sealed class ConfigurationTests
{
    private const string Head = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n";

    [Fact]
    public async Task Profiles_choose_plugins_weights_and_strategy()
    {
        var configuration = Read("""
            podInitialBackoffSeconds: 2
            profiles:
            - schedulerName: default-scheduler
            - schedulerName: packing
              plugins:
                score:
                  disabled: [{name: NodeResourcesBalancedAllocation}]
                  enabled: [{name: NodeAffinity, weight: 7}]
                multiPoint:
                  disabled: [{name: DefaultPreemption}]
              pluginConfig:
              - name: NodeResourcesFit
                args: {scoringStrategy: {type: MostAllocated, resources: [{name: cpu, weight: 3}]}}
            """);
        Assert.Equal(TimeSpan.FromSeconds(2), configuration.Queue.InitialBackoff);
        using var world = new World(configuration with { Profiles = [configuration.Profiles[1]] });
        Assert.DoesNotContain(world.Profile.Score, s => s.Plugin.Name == NodeResourcesBalancedAllocation.PluginName);
        Assert.Equal(7, world.Profile.Score.Single(s => s.Plugin.Name == "NodeAffinity").Weight);
        Assert.Equal(["DynamicResources"], world.Profile.PostFilter.Select(p => p.Name));
        world.Nodes(Make.Node("a"), Make.Node("b"));
        world.Watch.PodAdded(Make.Pod("there", cpu: "1", node: "b"));
        var pod = Make.Pod("p", cpu: "1");
        Assert.Equal("b", await world.ScheduleAsync(pod with { Spec = pod.Spec! with { SchedulerName = "packing" } }));
    }

    [Fact]
    public void A_file_may_use_merge_keys_but_not_repeat_a_key()
    {
        var merged = Read("enableProfiling: no\nprofiles:\n- &first {schedulerName: one}\n- {<<: *first, schedulerName: two}");

        Assert.Equal(["one", "two"], merged.Profiles.Select(profile => profile.SchedulerName));
        Assert.Equal("duplicate field \"profiles\"", Assert.Throws<DecodeException>(() => Read("profiles: []\nprofiles: []")).Message);
    }

    [Fact]
    public void The_default_profile_runs_kubernetes_plugins_in_order()
    {
        using var world = new World();
        Assert.Equal(["NodeName", "NodeUnschedulable", "TaintToleration", "NodeAffinity", "NodePorts", "NodeResourcesFit",
            "VolumeRestrictions", "NodeVolumeLimits", "VolumeBinding", "VolumeZone", "PodTopologySpread", "InterPodAffinity",
            "DynamicResources", "NodeDeclaredFeatures"],
            world.Profile.Filter.Select(f => f.Name));
        Assert.Equal(
            [("TaintToleration", 3), ("NodeAffinity", 2), ("NodeResourcesFit", 1), ("VolumeBinding", 1), ("PodTopologySpread", 2),
                ("InterPodAffinity", 2), ("DynamicResources", 2), ("NodeResourcesBalancedAllocation", 1), ("ImageLocality", 1)],
            world.Profile.Score.Select(s => (s.Plugin.Name, s.Weight)));
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData("multiPoint", true)]
    [InlineData("filter", true)]
    public void A_plugin_that_is_off_by_default_runs_where_a_profile_enables_it(string? point, bool runs)
    {
        var plugins = new Dictionary<string, PluginSet>();
        if (point is not null) plugins[point] = new PluginSet([new EnabledPlugin("Optional", null)], new HashSet<string>());
        var configuration = new SchedulerConfiguration { Profiles = [new ProfileConfiguration { Plugins = plugins }] };
        using var world = new World(configuration,
            [.. PluginRegistry.All, new PluginRow("Optional", _ => new OptionalPlugin(), ByDefault: false)]);
        Assert.Equal(runs, world.Profile.Filter.Any(f => f.Name == "Optional"));
    }

    [Theory]
    [InlineData("profiles: [{schedulerName: a}, {schedulerName: a}]", "duplicate profile")]
    [InlineData("profiles: [{plugins: {filter: {enabled: [{name: Nope}]}}}]", "plugin \"Nope\" does not exist")]
    [InlineData("profiles: [{plugins: {filtre: {}}}]", "unknown extension point \"filtre\"")]
    [InlineData("profiles: [{pluginConfig: [{name: NodeResourcesFit, args: {scoringStrategy: {type: Odd}}}]}]",
        "scoring strategy \"Odd\" is not supported")]
    [InlineData("colour: blue", "unknown field \"colour\"")]
    [InlineData("podInitialBackoffSeconds: soon", "is not a number")]
    [InlineData("leaderElection: {resourceLock: endpoints}", "\"endpoints\" is not supported, only \"leases\"")]
    [InlineData("leaderElection: {leaseDuration: soon}", "invalid duration \"soon\"")]
    [InlineData("extenders: [{url: http://x}]", "unknown field \"extenders[0].url\"")]
    [InlineData("profiles: [{pluginConfig: [{name: DynamicResources, args: {filterTimeout: -1s}}]}]", "filterTimeout: ")]
    [InlineData("profiles: [{pluginConfig: [{name: DynamicResources, args: {bindingTimeout: 5ms}}]}]", "must be at least 1 second")]
    [InlineData("parallelism: 0", "should be an integer value greater than zero")]
    [InlineData("profiles: [{pluginConfig: [{name: VolumeBinding, args: {bindTimeoutSeconds: -1}}]}]", "should not be a negative value")]
    [InlineData("profiles: [{pluginConfig: [{name: VolumeBinding, args: {shape: [{score: 11}]}}]}]", "range 0-10")]
    [InlineData("profiles: [{pluginConfig: [{name: NodeResourcesFit, args: {scoringStrategy: {type: RequestedToCapacityRatio}}}]}]",
        "at least one point must be specified")]
    [InlineData("leaderElection: {leaderElect: perhaps}", "\"perhaps\" is not true or false")]
    [InlineData("profiles: [{percentageOfNodesToScore: 101}]", "101 is not in the range 0-100")]
    public void What_is_not_supported_is_refused_by_name(string body, string message) =>
        Assert.Contains(message, Assert.Throws<ConfigurationException>(() => Read(body)).Message);

    [Fact]
    public async Task A_profile_can_have_its_own_percentage_of_nodes_to_score()
    {
        var configuration = Read("""
            percentageOfNodesToScore: 100
            profiles:
            - schedulerName: thorough
            - schedulerName: default-scheduler
              percentageOfNodesToScore: 50
            """);
        Assert.Null(configuration.Profiles[0].PercentageOfNodesToScore);
        using var world = new World(configuration with { Profiles = [configuration.Profiles[1]] });
        world.Nodes([.. Enumerable.Range(0, 300).Select(i => Make.Node($"n{i}"))]);
        var pod = Make.Info(Make.Pod("p"));
        var search = new NodeSearch(world.Queue.Nominated, percentageOfNodes: 100, new Random(1));
        Assert.Equal(150, (await search.SelectAsync(world.Profile, new CycleState(), pod, world.Cache.Snapshot(), default)).Feasible);
    }

    [Theory]
    [InlineData("podMaxBackoffSeconds: 10", true)]
    [InlineData("leaderElection: {leaderElect: true}", true)]
    [InlineData("leaderElection: {leaderElect: false}", false)]
    public void Leader_election_can_be_switched_off(string body, bool elects) =>
        Assert.Equal(elects, Read(body).Process.ApplyTo(new SchedulerOptions()).LeaderElection.LeaderElect);

    [Fact]
    public void The_configuration_sets_what_flags_leave_open()
    {
        var options = Read("""
            clientConnection: {kubeconfig: /from/file, qps: 12.5, burst: 7}
            leaderElection: {resourceName: mine, resourceNamespace: ops, leaseDuration: 1m, renewDeadline: 40s, retryPeriod: 5s}
            """).Process.ApplyTo(new SchedulerOptions { Kubeconfig = "/from/flag" });
        Assert.Equal(("/from/flag", 12.5, 7, "mine"), (options.Kubeconfig, options.Qps, options.Burst, options.LeaseName));
        var election = options.LeaderElection;
        Assert.Equal(("ops", 60, 40, 5), (election.ResourceNamespace, election.LeaseDuration.TotalSeconds,
            election.RenewDeadline.TotalSeconds, election.RetryPeriod.TotalSeconds));
    }

    [Fact]
    public async Task Plugins_get_their_arguments()
    {
        var configuration = Read("""
            profiles:
            - pluginConfig:
              - name: NodeAffinity
                args:
                  addedAffinity:
                    requiredDuringSchedulingIgnoredDuringExecution:
                      nodeSelectorTerms: [{matchExpressions: [{key: pool, operator: In, values: [shared]}]}]
              - name: NodeResourcesFit
                args:
                  ignoredResources: [example.com/licence]
                  scoringStrategy:
                    type: RequestedToCapacityRatio
                    requestedToCapacityRatio: {shape: [{utilization: 0, score: 0}, {utilization: 100, score: 10}]}
              - name: DefaultPreemption
                args: {minCandidateNodesPercentage: 5, minCandidateNodesAbsolute: 3}
              - name: InterPodAffinity
                args: {hardPodAffinityWeight: 0, ignorePreferredTermsOfExistingPods: true}
            """);
        using var world = new World(configuration).Nodes(Make.Node("a"));
        Assert.Null(await world.ScheduleAsync(Make.Pod("p")));
        Assert.Contains("didn't match scheduler-enforced node affinity", world.Statuses[^1].Message);
        world.Nodes(Make.Node("b", labels: new() { ["pool"] = "shared" }));
        var pod = Make.Pod("licensed");
        var resources = new ResourceRequirements { Requests = Make.Amounts(("example.com/licence", "1")) };
        Assert.Equal("b",
            await world.ScheduleAsync(pod with { Spec = pod.Spec! with { Containers = [new Container { Resources = resources }] } }));
    }

    [Fact]
    public void Another_kind_is_refused() =>
        Assert.Throws<ConfigurationException>(() => ConfigurationReader.Read(new StringReader("apiVersion: v1\nkind: Pod\n")));

    private static SchedulerConfiguration Read(string body) => ConfigurationReader.Read(new StringReader(Head + body));

    private sealed class OptionalPlugin : IFilterPlugin
    {
        public string Name => "Optional";

        public PluginStatus Filter(CycleState state, PodInfo pod, NodeInfo node) => PluginStatus.Success;
    }
}
