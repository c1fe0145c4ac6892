using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Scheduler.Cache;
using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Scheduler.Cycle;
using MiniKube.ControlPlane.Scheduler.Devices;
using MiniKube.ControlPlane.Scheduler.Extenders;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Logging;
using MiniKube.ControlPlane.Scheduler.Metrics;
using MiniKube.ControlPlane.Scheduler.Plugins;
using MiniKube.ControlPlane.Scheduler.Preemption;
using MiniKube.ControlPlane.Scheduler.Profiles;
using MiniKube.ControlPlane.Scheduler.Queue;
using MiniKube.ControlPlane.Scheduler.Storage;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Api.Types.Policy;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.LeaderElection;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.Scheduler;

/// <summary>Creates the parts of the scheduler and runs them.</summary>
public static class SchedulerApp
{
    /// <exception cref="ConfigurationException">The configuration cannot be used.</exception>
    /// <exception cref="KubeConfigException">The kubeconfig cannot be used.</exception>
    public static async Task RunAsync(SchedulerOptions flags, ILoggerFactory logs, CancellationToken cancellationToken)
    {
        var features = flags.Gates.Check(GateReader.Scheduler, logs, flags.EmulatedVersion);
        var time = TimeProvider.System;
        var log = logs.CreateLogger("Scheduler");
        var configuration = flags.Config is null ? new SchedulerConfiguration() : ConfigurationReader.Load(flags.Config);
        var options = configuration.Process.ApplyTo(flags);
        var basic = new KubeClientOptions { UserAgent = "kube-scheduler", LoggerFactory = logs }.WithLongWrites();
        await using var leaseClient = options.LeaderElection.LeaderElect ? Connect(options, basic) : null;
        var elector = leaseClient is null ? null : Elector(leaseClient, options, time, log);
        await using var client = Connect(options, basic with
        {
            Qps = options.Qps,
            Burst = options.Burst,
            WriteRight = elector is null ? null : () => elector.WriteRight,
        });
        var informers = new InformerFactory(client, logs, time, ReaderFor(configuration));
        using var extenders = configuration.Extenders.Count > 0 ? new ExtenderChain(configuration.Extenders, log) : null;
        var metrics = new SchedulerMetrics(new MetricRegistry());
        var recorder = new ProfileEvents(client, configuration.Profiles.Select(p => p.SchedulerName), time, log);
        var waiting = new WaitingPods(time);
        var status = new PodStatusWriter(client, time, log);
        var profiles = new Dictionary<string, Profile>(StringComparer.Ordinal);
        Profile? ProfileOf(PodInfo pod) => profiles.GetValueOrDefault(pod.SchedulerName);
        var queueOptions = (flags.Queue ?? configuration.Queue) with { MultiTenant = flags.MultiTenant };
        using var queue = new SchedulingQueue(new PrioritySort(), ProfileOf, queueOptions, time);
        var writer = new PreemptionWriter(client, informers.For<PodDisruptionBudget>().Lister, recorder.Of, metrics, time, log)
        {
            MultiTenant = flags.MultiTenant,
            Waiting = waiting,
        };
        var (cache, signal) = (new ClusterCache(time), new StorageSignal());
        var namespaces = informers.For<Namespace>().Lister;
        var devices = new DeviceCache();
        var fence = new ClaimFence(client.Resource<ResourceClaim>(NeededFields.Reader), devices.Claims, time, log);
        DeviceWatch.Reset(devices);
        var context = new PluginContext
        {
            Features = features,
            Binder = new PodBinder(client),
            Extenders = extenders,
            Preemption = writer,
            Nominated = queue.Nominated,
            NamespaceLabels = name => namespaces.Get(name)?.Labels ?? ImmutableDictionary<string, string>.Empty,
            Selectors = PodSelectors.Attach(informers),
            Storage = new StorageWatch(cache.Storage, queue, signal).Attach(informers),
            Volumes = new VolumeWriter(client),
            StorageChanges = signal,
            Devices = devices,
            Claims = new ClaimWriter(client, devices.Claims, fence, metrics),
            Events = recorder,
            Time = time,
        };
        foreach (var profile in configuration.Profiles) profiles[profile.SchedulerName] = ProfileBuilder.Build(profile, context);
        var parts = new SchedulingParts
        {
            Queue = queue,
            Cache = cache,
            Profiles = profiles,
            Waiting = waiting,
            Status = status,
            NominatesWaitingPods = features.IsEnabled(Gates.NominatedNodeNameForExpectation),
            Events = recorder,
            Metrics = metrics,
            Time = time,
            Log = log,
            Diagnosed = flags.Diagnosed,
            PercentageOfNodesToScore = configuration.PercentageOfNodesToScore,
            Parallelism = configuration.Parallelism,
        };
        metrics.Watch(queue);
        new ClusterWatch(parts.Cache, queue, pod => ProfileOf(pod) is not null, log).Attach(informers.For<Node>(),
            informers.For<Pod, PodInfo>(PodsFor(configuration)));
        await using var health = await HealthPort.StartAsync(options, informers, elector, metrics.Registry, logs, cancellationToken);
        Task Lead(CancellationToken leading) =>
            LeadAsync(parts, recorder, status, new DeviceWatch(client, devices, fence, queue, time, log), leading);
        await new LoopGroup(time).Add("informers", informers.RunAsync).RunAsync(
            "scheduler",
            async stop =>
            {
                await informers.WaitForSyncAsync(stop);
                await (elector is null ? Lead(stop) : elector.RunAsync(Lead, stop));
            },
            cancellationToken);
    }

    private static async Task LeadAsync(SchedulingParts parts, ProfileEvents recorder, PodStatusWriter status, DeviceWatch devices,
        CancellationToken cancellationToken)
    {
        SchedulerLog.Leading(parts.Log, string.Join(", ", parts.Profiles.Keys));
        status.Reset();
        try
        {
            await new LoopGroup(parts.Time).Add("events", recorder.RunAsync)
                .Add("pod status", status.RunAsync)
                .Add("devices", devices.RunAsync)
                .RunAsync("scheduling", ScheduleAsync, cancellationToken);
        }
        finally
        {
            SchedulerLog.Stopped(parts.Log);
        }

        async Task ScheduleAsync(CancellationToken stop)
        {
            await devices.WaitForGatedPodsAsync(stop);
            await new SchedulingLoop(parts).RunAsync(stop);
        }
    }

    /// <summary>An extender may read any field, so with one, only the managed fields are left out.</summary>
    private static ObjectReader ReaderFor(SchedulerConfiguration configuration) =>
        configuration.Extenders.Count == 0 ? NeededFields.Reader : ObjectReader.Default;

    /// <summary>Pods that have a node are only kept whole if an extender gets them as victims.</summary>
    private static Func<Pod, PodInfo> PodsFor(SchedulerConfiguration configuration) =>
        configuration.Extenders.Any(e => e is { PreemptVerb: not null, NodeCacheCapable: false }) ? PodInfo.Whole : PodInfo.Of;

    private static KubeClient Connect(SchedulerOptions options, KubeClientOptions client) =>
        options.Kubeconfig is { Length: > 0 } path ? KubeClient.FromKubeConfig(path, client) : KubeClient.InCluster(client);

    private static LeaderElector Elector(KubeClient client, SchedulerOptions options, TimeProvider time, ILogger log)
    {
        var flags = options.LeaderElection;
        var election = new LeaderElectionOptions
        {
            Namespace = flags.ResourceNamespace,
            Name = options.LeaseName,
            Identity = flags.NewIdentity(),
            LeaseDuration = flags.LeaseDuration,
            LoneLeaseDuration = flags.LoneLeaseDuration,
            RenewDeadline = flags.RenewDeadline,
            RetryPeriod = flags.RetryPeriod,
        };
        return new LeaderElector(client, election, time, log);
    }
}
