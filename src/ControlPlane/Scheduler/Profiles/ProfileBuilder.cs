using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Plugins;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Scheduler.Profiles;

/// <summary>Creates the plugins of a profile and assigns them to their extension points.</summary>
public static class ProfileBuilder
{
    private const string MultiPoint = "multiPoint";

    public static IReadOnlySet<string> Points { get; } = new HashSet<string>(StringComparer.Ordinal)
    {
        MultiPoint, "preEnqueue", "queueSort", "preFilter", "filter", "postFilter", "preScore", "score", "reserve", "permit", "preBind",
        "bind", "postBind", "placementGenerate", "placementScore", "podGroupPostFilter",
    };

    /// <param name="registry">The plugins to choose from; null for those of <see cref="PluginRegistry"/>.</param>
    /// <exception cref="ConfigurationException">A plugin is enabled twice or where it does not belong, or the profile lacks a queue sort
    /// or bind plugin.</exception>
    public static Profile Build(ProfileConfiguration configuration, PluginContext context,
        IReadOnlyList<PluginRow>? registry = null)
    {
        Profile? made = null;
        var services = context with
        {
            Arguments = configuration.Arguments,
            Profile = () => made ?? throw new InvalidOperationException("the profile is not complete yet"),
        };
        registry ??= PluginRegistry.All;
        var everywhere = EnabledEverywhere(registry, SetAt(configuration, MultiPoint));
        var named = configuration.Plugins.Values.SelectMany(set => set.Enabled).Concat(everywhere).Select(e => e.Name).ToHashSet();
        var plugins = registry.Where(row => named.Contains(row.Name)).ToDictionary(row => row.Name, row => (row, row.Create(services)));
        made = Assemble(configuration, everywhere, plugins) with { Extenders = context.Extenders };
        return made;
    }

    private static Profile Assemble(ProfileConfiguration configuration, List<EnabledPlugin> everywhere,
        Dictionary<string, (PluginRow Row, IPlugin Plugin)> plugins)
    {
        var sort = At<IQueueSortPlugin>("queueSort");
        var bind = At<IBindPlugin>("bind");
        var profile = $"profile with scheduler name \"{configuration.SchedulerName}\"";
        if (sort.Count != 1) throw new ConfigurationException($"only one queue sort plugin required for {profile}, but got {sort.Count}");
        if (bind.Count == 0) throw new ConfigurationException($"at least one bind plugin is needed for {profile}");
        _ = At<IPlacementPlugin>("placementGenerate");
        _ = At<IPlacementPlugin>("placementScore");
        _ = At<IPlacementPlugin>("podGroupPostFilter");
        var filter = At<IFilterPlugin>("filter");
        var score = At<IScorePlugin>("score");
        var weights = SetAt(configuration, "score").Enabled.Concat(everywhere)
            .ToLookup(e => e.Name, e => e.Weight is { } weight and not 0 ? weight : 1);

        // Unlike Kubernetes, a plugin that filters or scores is also prepared if the profile disables that step.
        return new Profile(configuration.SchedulerName)
        {
            QueueSort = sort[0],
            PreEnqueue = At<IPreEnqueuePlugin>("preEnqueue"),
            PreFilter = [.. At<IPreFilterPlugin>("preFilter").Union(filter.OfType<IPreFilterPlugin>())],
            Filter = filter,
            PostFilter = At<IPostFilterPlugin>("postFilter"),
            PreScore = [.. At<IPreScorePlugin>("preScore").Union(score.OfType<IPreScorePlugin>())],
            Score = [.. score.Select(plugin => new WeightedScore(plugin, weights[plugin.Name].First()))],
            Reserve = At<IReservePlugin>("reserve"),
            Permit = At<IPermitPlugin>("permit"),
            PreBind = At<IPreBindPlugin>("preBind"),
            Bind = bind,
            PostBind = At<IPostBindPlugin>("postBind"),
            PercentageOfNodesToScore = configuration.PercentageOfNodesToScore,
            Hints = plugins.Values.Select(p => p.Plugin).OfType<IEventHintPlugin>().ToDictionary(p => p.Name, p => p.Hints),
        };

        // Plugins that are enabled both here and everywhere run first, and those that are only enabled here run last.
        IReadOnlyList<T> At<T>(string point)
            where T : IPlugin
        {
            var set = SetAt(configuration, point);
            var here = set.Enabled.Select(e => e.Name).ToList();
            foreach (var (row, plugin) in here.Select(name => plugins[name]))
            {
                var belongs = plugin is T ? !row.HiddenAt.Contains(point) : row.IdleAt.Contains(point);
                if (!belongs) throw new ConfigurationException($"plugin \"{row.Name}\" does not extend {TypeAt(point)} plugin");
            }

            var inherited = everywhere.Select(e => e.Name).Where(name => !set.Disables(name)).ToList();
            return [.. here.Intersect(inherited).Union(inherited).Union(here).Select(name => plugins[name].Plugin).OfType<T>()];
        }
    }

    /// <summary>An entry of the configuration takes the place of the default one, unless that is disabled.</summary>
    private static List<EnabledPlugin> EnabledEverywhere(IReadOnlyList<PluginRow> registry, PluginSet multi)
    {
        var defaults = registry.Where(row => row.ByDefault && !multi.Disables(row.Name))
            .Select(row => multi.Enabled.FirstOrDefault(e => e.Name == row.Name) ?? new EnabledPlugin(row.Name, row.Weight));
        return [.. defaults.Union(multi.Enabled)];
    }

    private static PluginSet SetAt(ProfileConfiguration configuration, string point)
    {
        var set = configuration.Plugins.GetValueOrDefault(point, PluginSet.Empty);
        return set.Enabled.CountBy(e => e.Name).FirstOrDefault(count => count.Value > 1).Key is { } twice
            ? throw new ConfigurationException($"plugin \"{twice}\" already registered as \"{TypeAt(point)}\"")
            : set;
    }

    private static string TypeAt(string point) => $"{char.ToUpperInvariant(point[0])}{point[1..]}Plugin";

    /// <summary>No plugin has these extension points, because groups of pods are an alpha feature.</summary>
    private interface IPlacementPlugin : IPlugin;
}
