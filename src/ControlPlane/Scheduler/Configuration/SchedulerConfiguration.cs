using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Queue;

namespace MiniKube.ControlPlane.Scheduler.Configuration;

/// <summary>The content of a KubeSchedulerConfiguration.</summary>
public sealed record SchedulerConfiguration
{
    public IReadOnlyList<ProfileConfiguration> Profiles { get; init; } = [new()];

    /// <summary>They apply to all profiles.</summary>
    public IReadOnlyList<ExtenderConfiguration> Extenders { get; init; } = [];

    public QueueOptions Queue { get; init; } = new();

    /// <summary>The percentage of nodes that are enough to choose from. 0 computes it from the size of the cluster.</summary>
    public int PercentageOfNodesToScore { get; init; }

    /// <summary>How many nodes are evaluated at the same time, if there are so many processors.</summary>
    public int Parallelism { get; init; } = 16;

    public ProcessSettings Process { get; init; } = new();
}

/// <summary>A profile: the default plugins without the disabled ones and with the enabled ones.</summary>
public sealed record ProfileConfiguration
{
    public const string DefaultName = Profile.DefaultName;

    public string SchedulerName { get; init; } = DefaultName;

    /// <summary>Null for that of the <see cref="SchedulerConfiguration"/>.</summary>
    public int? PercentageOfNodesToScore { get; init; }

    /// <summary>The plugins by extension point (<c>filter</c>, <c>score</c>, <c>multiPoint</c> and so on).</summary>
    public IReadOnlyDictionary<string, PluginSet> Plugins { get; init; } = new Dictionary<string, PluginSet>();

    /// <summary>The arguments of plugins, by plugin.</summary>
    public IReadOnlyDictionary<string, object> Arguments { get; init; } = new Dictionary<string, object>();
}

/// <param name="Disabled">Names, or <c>*</c> for all.</param>
public sealed record PluginSet(IReadOnlyList<EnabledPlugin> Enabled, IReadOnlySet<string> Disabled)
{
    public static PluginSet Empty { get; } = new([], new HashSet<string>());

    public bool Disables(string name) => Disabled.Contains("*") || Disabled.Contains(name);
}

/// <param name="Weight">Null and 0 mean 1, whatever weight the plugin has by default.</param>
public sealed record EnabledPlugin(string Name, int? Weight);
