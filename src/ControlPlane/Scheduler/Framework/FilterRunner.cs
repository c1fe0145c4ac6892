namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>Runs a profile's filters on one node.</summary>
public static class FilterRunner
{
    /// <summary>The first rejection or error, with the name of its plugin, or Success.</summary>
    public static PluginStatus Run(Profile profile, CycleState state, PodInfo pod, NodeInfo node)
    {
        foreach (var plugin in state.Filters(profile))
        {
            var status = plugin.Filter(state, pod, node);
            if (!status.IsSuccess) return status.From(plugin, "Filter");
        }

        return PluginStatus.Success;
    }

    /// <summary>As <see cref="Run"/>, but pods that are nominated for the node and have at least the same priority also count. The pod must
    /// fit with and without them, because they may be scheduled elsewhere.</summary>
    public static PluginStatus RunWithNominated(Profile profile, CycleState state, PodInfo pod, NodeInfo node, NominatedPods nominated)
    {
        if (nominated.IsEmpty) return Run(profile, state, pod, node);
        return RunWith(nominated.On(node.Name), profile, state, pod, node);
    }

    private static PluginStatus RunWith(IEnumerable<PodInfo> nominated, Profile profile, CycleState state, PodInfo pod, NodeInfo node)
    {
        var expected = nominated.Where(n => n.Uid != pod.Uid && n.Priority >= pod.Priority).ToList();
        if (expected.Count > 0)
        {
            var crowded = expected.Aggregate(node, (info, other) => info.With(other));
            var status = Run(profile, state, pod, crowded);
            if (!status.IsSuccess) return status;
        }

        return Run(profile, state, pod, node);
    }
}
