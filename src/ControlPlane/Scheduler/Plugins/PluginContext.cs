using MiniKube.ControlPlane.Scheduler.Cache;
using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Scheduler.Devices;
using MiniKube.ControlPlane.Scheduler.Extenders;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Preemption;
using MiniKube.ControlPlane.Scheduler.Storage;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Hosting.Features;

namespace MiniKube.ControlPlane.Scheduler.Plugins;

/// <summary>What plugins are created from.</summary>
public sealed record PluginContext
{
    /// <summary>What the plugins' <c>ReadArguments</c> returned, by plugin.</summary>
    public IReadOnlyDictionary<string, object> Arguments { get; init; } = new Dictionary<string, object>();

    public FeatureSet Features { get; init; } = FeatureSet.Default;

    public required IPodBinder Binder { get; init; }

    public ExtenderChain? Extenders { get; init; }

    public required IPreemptionWriter Preemption { get; init; }

    public required NominatedPods Nominated { get; init; }

    public required NamespaceLabels NamespaceLabels { get; init; }

    public required StorageObjects Storage { get; init; }

    public required IVolumeWriter Volumes { get; init; }

    public required StorageSignal StorageChanges { get; init; }

    internal PodSelectors Selectors { get; init; } = new();

    internal DeviceCache Devices { get; init; } = new();

    /// <summary>Null if nothing fills <see cref="Devices"/>.</summary>
    internal ClaimWriter? Claims { get; init; }

    public IEventRecorder? Events { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>
    /// The profile of the plugin, for plugins that run its filters. It is not complete before the first pod is scheduled.
    /// </summary>
    public Func<Profile> Profile { get; init; } = () => throw new InvalidOperationException("the plugin has no profile");

    /// <summary>The arguments of a plugin, or these if the configuration has none.</summary>
    public T ArgumentsOf<T>(string plugin, T otherwise) => Arguments.TryGetValue(plugin, out var arguments) ? (T)arguments : otherwise;
}
