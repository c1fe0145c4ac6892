using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.LeaderElection;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Machinery.Controllers;

/// <summary>A process that runs a table of controllers: it serves health and metrics, competes for a Lease, and runs the controllers while
/// it holds it. When it loses the Lease, every controller stops before it competes again.</summary>
/// <param name="name">The name of the Lease, and the first part of the user agent: <c>kube-controller-manager</c>.</param>
/// <param name="reader">The reader of the informers; null for the default.</param>
public sealed class ControllerProcess(string name, ControllerFlags flags, IReadOnlyList<ControllerEntry> controllers, ILoggerFactory logs,
    ObjectReader? reader = null)
{
    private readonly MetricRegistry _metrics = new();
    private readonly ILogger _log = logs.CreateLogger(name);

    public FeatureSet Features { get; init; } = FeatureSet.Default;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await using var health = flags.SecurePort == 0 ? null
            : await HealthServer.StartAsync(HealthServerOptions.From(flags.Serving, flags.SecurePort, _log), new HealthChecks(), _metrics,
                logs, cancellationToken);
        if (!flags.LeaderElection.LeaderElect)
        {
            await RunControllersAsync(null, cancellationToken);
            return;
        }

        await using var client = Connect(Options("leader-election", null, limited: false));
        var elector = new LeaderElector(client, ElectionOptions(), TimeProvider.System, _log);
        _metrics.Observe("leader_election_master_status", "1 while this process leads.", () => elector.IsLeader ? 1 : 0);
        await elector.RunAsync(leading => RunControllersAsync(elector, leading), cancellationToken);
    }

    private async Task RunControllersAsync(LeaderElector? elector, CancellationToken cancellationToken)
    {
        await using var client = Connect(Options("shared-informers", elector, limited: false));
        var informers = new InformerFactory(client, logs, TimeProvider.System, reader);
        // The controllers share another connection, so that their writes do not wait behind the lists of informers.
        await using var shared = Connect(Options("controllers", elector, limited: false));
        await using var context = new ControllerContext(informers, controller => shared.Share(Options(controller, elector, limited: true)),
            _metrics, TimeProvider.System, logs)
        { Policy = flags.Policy, Features = Features };
        await context.RunAsync(controllers.Where(c => flags.IsEnabled(c.Name)), cancellationToken);
    }

    private KubeClient Connect(KubeClientOptions options) =>
        flags.Kubeconfig.Length > 0 ? KubeClient.FromKubeConfig(flags.Kubeconfig, options) : KubeClient.InCluster(options);

    /// <param name="elector">If not null, the client writes only while this elector leads.</param>
    private KubeClientOptions Options(string user, LeaderElector? elector, bool limited) => flags.Policy.Configure(new KubeClientOptions
    {
        UserAgent = $"{name}/{user}",
        Qps = limited ? flags.KubeApiQps : 0,
        Burst = flags.KubeApiBurst,
        WriteRight = elector is null ? null : () => elector.WriteRight,
        LoggerFactory = logs,
    }.WithLongWrites());

    private LeaderElectionOptions ElectionOptions() => new()
    {
        Namespace = flags.LeaderElection.ResourceNamespace,
        Name = name,
        Identity = flags.LeaderElection.NewIdentity(),
        LeaseDuration = flags.LeaderElection.LeaseDuration,
        LoneLeaseDuration = flags.LeaderElection.LoneLeaseDuration,
        RenewDeadline = flags.LeaderElection.RenewDeadline,
        RetryPeriod = flags.LeaderElection.RetryPeriod,
    };
}
