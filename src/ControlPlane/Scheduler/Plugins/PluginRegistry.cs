using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Plugins.Devices;
using MiniKube.ControlPlane.Scheduler.Plugins.InterPodAffinity;
using MiniKube.ControlPlane.Scheduler.Plugins.Preemption;
using MiniKube.ControlPlane.Scheduler.Plugins.TopologySpread;
using MiniKube.ControlPlane.Scheduler.Plugins.Volumes;

namespace MiniKube.ControlPlane.Scheduler.Plugins;

/// <summary>All plugins, one line each, in the order in which a profile runs them.</summary>
public static class PluginRegistry
{
    public static IReadOnlyList<PluginRow> All { get; } =
    [
        new(SchedulingGates.PluginName, _ => new SchedulingGates()),
        new(PrioritySort.PluginName, _ => new PrioritySort()),
        new(NodeName.PluginName, _ => new NodeName()) { IdleAt = ["preFilter"] },
        new(NodeUnschedulable.PluginName, _ => new NodeUnschedulable()) { IdleAt = ["preFilter"] },
        new(TaintToleration.PluginName, _ => new TaintToleration(), Weight: 3) { IdleAt = ["preFilter", "preScore"] },
        new(NodeAffinity.PluginName, c => new NodeAffinity(c.ArgumentsOf(NodeAffinity.PluginName, NodeAffinity.NoneAdded)), Weight: 2,
            ReadArguments: NodeAffinity.ReadArguments),
        new(NodePorts.PluginName, _ => new NodePorts()),
        new(NodeResourcesFit.PluginName, c => new NodeResourcesFit(c.ArgumentsOf(NodeResourcesFit.PluginName, FitArguments.Default)),
            ReadArguments: NodeResourcesFit.ReadArguments) { IdleAt = ["preScore", "placementScore"] },
        new(VolumeRestrictions.PluginName, _ => new VolumeRestrictions()),
        new(NodeVolumeLimits.PluginName, c => new NodeVolumeLimits(c.Storage)),
        new(VolumeBinding.PluginName, c => new VolumeBinding(c), ReadArguments: VolumeArguments.Read),
        new(VolumeZone.PluginName, c => new VolumeZone(c.Storage)),
        new(PodTopologySpread.PluginName,
            c => new PodTopologySpread(c.ArgumentsOf(PodTopologySpread.PluginName, SpreadArguments.Default), c.Selectors), Weight: 2,
            ReadArguments: SpreadArguments.Read),
        new(InterPodAffinityPlugin.PluginName, c => new InterPodAffinityPlugin(c.NamespaceLabels,
            c.ArgumentsOf(InterPodAffinityPlugin.PluginName, AffinityArguments.Default)), Weight: 2, ReadArguments: AffinityArguments.Read),
        new(DynamicResources.PluginName, c => new DynamicResources(c), Weight: 2, ReadArguments: DeviceArguments.Read)
        {
            HiddenAt = ["preScore"],
            IdleAt = ["podGroupPostFilter"],
        },
        new(DefaultPreemption.PluginName, c => new DefaultPreemption(c), ReadArguments: PreemptionArguments.Read)
        {
            IdleAt = ["preEnqueue", "podGroupPostFilter"],
        },
        new(
            NodeResourcesBalancedAllocation.PluginName,
            c => new NodeResourcesBalancedAllocation(
                c.ArgumentsOf(NodeResourcesBalancedAllocation.PluginName, NodeResourcesBalancedAllocation.DefaultResources)),
            ReadArguments: NodeResourcesBalancedAllocation.ReadArguments),
        new(ImageLocality.PluginName, _ => new ImageLocality()) { HiddenAt = ["preScore"] },
        new(DefaultBinder.PluginName, c => new DefaultBinder(c.Binder)),
        new(NodeDeclaredFeatures.PluginName, _ => new NodeDeclaredFeatures()),
    ];
}

/// <param name="Weight">The weight of its score, unless the configuration enables the plugin itself.</param>
/// <param name="ReadArguments">Reads the plugin's <c>args</c> from the configuration; null if it has none.
/// <see cref="PluginContext.ArgumentsOf"/> returns the result.</param>
/// <param name="ByDefault">False for a plugin that only runs in profiles that enable it.</param>
public sealed record PluginRow(string Name, Func<PluginContext, IPlugin> Create, int Weight = 1,
    Func<YamlObject, object>? ReadArguments = null, bool ByDefault = true)
{
    /// <summary>Extension points that only Kubernetes' plugin has. Enabling the plugin there does nothing.</summary>
    public IReadOnlyList<string> IdleAt { get; init; } = [];

    /// <summary>Extension points that only our plugin has. A configuration cannot name the plugin there.</summary>
    public IReadOnlyList<string> HiddenAt { get; init; } = [];
}
