using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Packages;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation.Checkups;

/// <summary>Examines this machine, or has the agent of another machine examine that.</summary>
public sealed class CheckupReader(LocalCluster cluster, TimeProvider time)
{
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(5);

    /// <summary>For a machine of <c>mk init</c> or <c>mk join</c>.</summary>
    /// <param name="isBrief">Whether costly details are left out, unless they explain a harm.</param>
    public async Task<Checkup> ReadAsync(bool isBrief, CancellationToken cancellationToken)
    {
        var disks = DiskProbe.ReadAsync(cluster.Paths, isBrief, cancellationToken);
        var units = ReadFailedUnitsAsync(cancellationToken);
        var mounts = ReadMissingMountsAsync(cancellationToken);
        var pods = Task.Run(PodInspection.Read, cancellationToken);
        return new Checkup
        {
            Limits = await ReadLimitsAsync(cancellationToken).ConfigureAwait(false),
            Disks = await disks.ConfigureAwait(false),
            FailedUnits = await units.ConfigureAwait(false),
            StoppedServices = StoppedService.FindAll(),
            MissingMounts = await mounts.ConfigureAwait(false),
            Pods = await pods.ConfigureAwait(false),
            Uplink = Uplink.Read(cluster.Spec.RequireMachine().Address),
            MissingPackages = [.. DebianPackages.Missing(cluster.Plan).Where(p => p.IsRequired).Select(p => p.Package).Distinct()],
        };
    }

    /// <returns>Null if the agent does not respond, or is of a version without checkups.</returns>
    public async Task<Checkup?> AskAsync(KnownMachine machine, bool isBrief, CancellationToken cancellationToken)
    {
        try
        {
            using var agent = await new SurveyReader(cluster, time).ConnectAsync(machine, cancellationToken).ConfigureAwait(false);
            var request = new AgentRequest(AgentRequest.Examine) { IsBrief = isBrief };
            return (await agent.AskAsync(request, SurveyReader.ReportLimit, cancellationToken).ConfigureAwait(false)).Checkup;
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>The limits that the control plane's processes and the proxy on this machine have reached. Kubelets and add-ons are asked
    /// through the API.</summary>
    public async Task<IReadOnlyList<ReachedLimit>> ReadLimitsAsync(CancellationToken cancellationToken)
    {
        using var http = HealthProbe.CreateClient(AnswerLimit);
        var running = cluster.Processes.Where(process => process.Find() is { IsPaused: false });
        var limits = await Task.WhenAll(running.Select(async process =>
            ReachedLimit.In(process.Name, await ReadMetricsAsync(process, http, cancellationToken).ConfigureAwait(false))))
            .ConfigureAwait(false);
        return [.. limits.SelectMany(ofProcess => ofProcess)];
    }

    /// <summary>Leaves out the scopes of containers, whose pods say how they have ended, and the units of the cluster's processes.
    /// </summary>
    internal static List<string> FailedUnitsIn(string list, IEnumerable<string?> ownUnits) =>
    [
        .. from line in list.Split('\n', StringSplitOptions.RemoveEmptyEntries)
           let unit = line.Split(' ')[0]
           where !unit.EndsWith(".scope", StringComparison.Ordinal) && !ownUnits.Contains(unit)
           select unit,
    ];

    private async Task<string?> ReadMetricsAsync(ClusterProcess process, HttpClient http, CancellationToken cancellationToken)
    {
        try
        {
            await using var admin = process.Spec.Kind == ProcessKind.ApiServer ? cluster.Connect() : null;
            var observer = new ProcessObserver(process, http, admin, time) { ProxyMetrics = cluster.Monitor.ProxyMetrics };
            await using var own = observer.Connect();
            return await observer.MetricsAsync(own, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is KubeConfigException or IOException or UnauthorizedAccessException
            or System.Security.Cryptography.CryptographicException)
        {
            return null;
        }
    }

    private async Task<IReadOnlyList<string>> ReadFailedUnitsAsync(CancellationToken cancellationToken)
    {
        var list = await AskSystemdAsync(["list-units", "--state=failed", "--plain", "--no-legend"], cancellationToken)
            .ConfigureAwait(false);
        return FailedUnitsIn(list, cluster.Processes.Select(process => process.Spec.Unit));
    }

    /// <summary>A mount whose device never appears has not failed, so each required mount is asked for its state.</summary>
    private async Task<IReadOnlyList<string>> ReadMissingMountsAsync(CancellationToken cancellationToken)
    {
        var required = await AskSystemdAsync(["show", "--property=Requires", "--value", UnitFiles.Prepare], cancellationToken)
            .ConfigureAwait(false);
        var mounts = required.Split().Where(unit => unit.EndsWith(".mount", StringComparison.Ordinal) && unit != "-.mount").ToList();
        if (mounts.Count == 0) return [];

        var states = await AskSystemdAsync(["is-active", "--", .. mounts], cancellationToken).ConfigureAwait(false);
        return [.. mounts.Zip(states.Split()).Where(mount => mount.Second is "failed" or "inactive").Select(mount => mount.First)];
    }

    private async Task<string> AskSystemdAsync(string[] arguments, CancellationToken cancellationToken)
    {
        if (!cluster.Spec.RequireMachine().HasSystemd) return "";

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(AnswerLimit);
        try
        {
            return (await new SystemdHost().TryAsync(arguments, limit.Token).ConfigureAwait(false)).Output;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return ""; // The rest of the checkup may show why systemd does not answer.
        }
        catch (ClusterException)
        {
            return ""; // The disk with systemctl cannot be read, which has a report of its own.
        }
    }
}
