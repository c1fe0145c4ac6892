using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Observation.Checkups;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>Collects the facts about a cluster of this machine. What does not respond within seconds is left out.</summary>
internal static class FactsReader
{
    /// <summary>Long enough for a busy machine.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>How much longer objects are waited for when the control plane is frozen: that is to be named within ten seconds.</summary>
    private static readonly TimeSpan LimitIfFrozen = TimeSpan.FromSeconds(1);

    /// <summary>The same for <c>mk status</c>, when a process is not healthy.</summary>
    private static readonly TimeSpan LimitIfUnhealthy = TimeSpan.FromSeconds(5);

    /// <summary>All facts. This starts a pod on each node.</summary>
    public static async Task<Facts> ReadAsync(LocalCluster cluster, TimeProvider time, CancellationToken cancellationToken)
    {
        var machine = Task.Run(() => cluster.Kind.Lifecycle.InspectAsync(cluster, cancellationToken), cancellationToken);
        var facts = await ObserveAsync(cluster, TimeSpan.Zero, isBrief: false, time, cancellationToken);
        var starts = facts.CanTry && facts.Api is not null ? PodTrial.RunAsync(cluster, facts, time, cancellationToken) : null;
        var logs = facts.CanTry && facts.Api is { } api ? LogTrial.RunAsync(cluster, api, cancellationToken) : null;
        var otherClusters = OtherClusters.ReadAsync(cluster, facts, time, cancellationToken);
        facts = await TryAsync(cluster, facts, isBrief: false, time, cancellationToken);

        var seesBackups = Environment.IsPrivilegedProcess && facts.Kind.HasNewestBackups(facts);
        var backups = seesBackups ? OwnBackups.Read(cluster.Paths.Backups, await otherClusters) : null;
        return facts with
        {
            PodStarts = starts is null ? null : await starts,
            PodsWithoutLogs = logs is null ? [] : await logs,
            CpuLimits = MachineReader.CpuLimits(facts.Processes),
            ProvenBackup = backups?.LastProven,
            UploadFailure = backups?.UploadFailure,
            AreBackupsHidden = !seesBackups,
            OtherClusters = await otherClusters,
            Machine = facts.Machine with { Problems = await machine },
        };
    }

    /// <summary>The facts that show harms, for <c>mk status</c> and <c>mk watch</c>. This changes no object of the cluster.</summary>
    /// <param name="sample">How long to measure the CPU usage.</param>
    public static async Task<Facts> ReadHarmsAsync(LocalCluster cluster, TimeSpan sample, TimeProvider time,
        CancellationToken cancellationToken)
    {
        var facts = await ObserveAsync(cluster, sample, isBrief: true, time, cancellationToken);
        return await TryAsync(cluster, facts, isBrief: true, time, cancellationToken);
    }

    /// <summary>Tries all paths and has each machine examine itself, all at once, so that the waits for what fails do not add up.</summary>
    private static async Task<Facts> TryAsync(LocalCluster cluster, Facts facts, bool isBrief, TimeProvider time,
        CancellationToken cancellationToken)
    {
        if (!facts.Kind.HasRealNodes) return facts;

        var reader = new TrialReader(cluster, facts, time);
        var podNetwork = TestPodNetworkAsync(cluster, facts.Machines, time, cancellationToken);
        var paths = reader.ReadPathsAsync(cancellationToken);
        var reports = ReadCheckupsAsync(cluster, facts.Machines, isBrief, time, cancellationToken);
        var limits = ReadLimitsAsync(cluster, facts, time, cancellationToken);
        var metrics = facts.CanTry && !facts.IsWorker ? ObjectReader.ReadMetricsAsync(cluster, cancellationToken) : null;
        var trials = facts.CanTry ? await reader.ReadAsync(isBrief, cancellationToken) : null;
        var checkups = await reports;
        var ofLocalNodes = facts.Machines.Count == 0 ? PodInspection.Read() : null;
        return facts with
        {
            Trials = trials,
            Paths = await paths,
            PodNetwork = await podNetwork,
            Checkups = checkups,
            PodFaults = facts.NodeNames.Distinct().ToDictionary(node => node, n => checkups.GetValueOrDefault(n)?.Pods ?? ofLocalNodes),
            Limits = await limits,
            Metrics = metrics is null ? null : await metrics,
            Folders = facts.Kind.ReadVolumeFolders(cluster, facts),
        };
    }

    private static async Task<Facts> ObserveAsync(LocalCluster cluster, TimeSpan sample, bool isBrief, TimeProvider time,
        CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(Limit);
        var reading = ObjectReader.ReadAsync(cluster, isBrief, deadline.Token);
        var files = Task.Run(() => CertificateFiles.Read(cluster.Paths), cancellationToken);
        var packages = Task.Run(() => cluster.Kind.Doctor().FindPackageChanges(cluster, includesUpgrades: !isBrief), cancellationToken);
        var standing = cluster.Kind.Lifecycle.IdentifyAsync(cluster.Spec, cluster.Paths, cancellationToken);
        var survey = await cluster.Kind.Doctor().SurveyAsync(cluster, sample, time, cancellationToken);
        var processes = survey?.Processes ?? await cluster.Monitor.ReadStatusAsync(sample, cancellationToken);
        var isFrozen = Problems.OfApi(processes).Any(p => p.IsOutage);
        var isHurried = isFrozen || (isBrief && processes.Any(p => !p.IsHealthy));
        if (isHurried) deadline.CancelAfter(isFrozen ? LimitIfFrozen : LimitIfUnhealthy);
        var (objects, failure) = await reading;
        var certificates = await files;
        return new Facts
        {
            Kinds = new KindTable(cluster.Kind),
            Now = time.GetUtcNow(),
            Spec = cluster.Spec,
            Processes = processes,
            Machines = survey?.Machines ?? [],
            Objects = objects,
            Api = cluster.Spec.IsWorker ? null : objects,
            ApiFailure = failure ?? (isHurried ? survey?.ApiFailure ?? "" : $"no response within {Limit.TotalSeconds:0}s"),
            CertificateFiles = certificates,
            Certificates = certificates.Where(c => c.Damaged is null).ToDictionary(c => c.Name, c => c.End),
            NodesWithoutObject = [.. FindUnregistered(cluster.Plan, survey, processes, objects)],
            Machine = cluster.Kind.Doctor().ReadMachine(cluster.Spec) with
            {
                Standing = await standing,
                PackageChanges = await packages,
            },
            ControlPlane = Advice.List(ControlPlaneList.Load(cluster.Paths).Machines.Select(m => $"{m.Name} ({m.Address})")),
            Unfinished = MachineFolder.IsJoining(cluster.Paths) ? null : UnfinishedChange.Describe(cluster.Paths),
        };
    }

    private static async Task<Dictionary<string, Checkup?>> ReadCheckupsAsync(LocalCluster cluster, IReadOnlyList<MachineStatus> machines,
        bool isBrief, TimeProvider time, CancellationToken cancellationToken)
    {
        var reader = new CheckupReader(cluster, time);
        var checkups = await Task.WhenAll(machines.Select(async machine => (machine.Name, Checkup: await ReadAsync(machine))));
        return checkups.DistinctBy(each => each.Name).ToDictionary();

        async Task<Checkup?> ReadAsync(MachineStatus machine)
        {
            if (machine.Failure.Length > 0) return null;

            // The agent is root, so it sees more of this machine than an ordinary user does.
            var asksAgent = !machine.IsLocal || !Environment.IsPrivilegedProcess;
            var answer = asksAgent ? await reader.AskAsync(machine.Machine, isBrief, cancellationToken) : null;
            return answer ?? (machine.IsLocal ? await reader.ReadAsync(isBrief, cancellationToken) : null);
        }
    }

    /// <summary>A machine's checkup has the limits of its own processes.</summary>
    private static async Task<IReadOnlyList<ReachedLimit>> ReadLimitsAsync(LocalCluster cluster, Facts facts, TimeProvider time,
        CancellationToken cancellationToken)
    {
        if (facts.Api is null || !facts.CanTry) return [];

        var own = facts.Machines.Count == 0 ? new CheckupReader(cluster, time).ReadLimitsAsync(cancellationToken) : null;
        return [.. await LimitReader.ReadAsync(cluster, facts, cancellationToken), .. own is null ? [] : await own];
    }

    /// <summary>Leaves out what has a finding of its own: machines that are down, joining or removed, and kubelets that do not run.
    /// </summary>
    internal static IEnumerable<string> FindUnregistered(ClusterPlan plan, MachineSurvey? survey, IReadOnlyList<ProcessStatus> processes,
        ApiFacts? objects) => survey is not null
        ? survey.Machines.Where(m => m is { LacksNode: true, IsDown: false, IsJoining: false, IsRemoved: false }).Select(m => m.Name)
        : plan.NodeNumbers.Select(plan.NodeName).Where(node => objects?.Nodes.Any(n => n.Name == node) == false
            && processes.Any(p => p.Process.Name == $"kubelet-{node}" && p.IsHealthy));

    private static async Task<PodNetworkResult?> TestPodNetworkAsync(LocalCluster cluster, IReadOnlyList<MachineStatus> all,
        TimeProvider time, CancellationToken cancellationToken) =>
        all.Where(m => m is { Failure: "", IsRemoved: false, LacksNode: false }).Select(m => m.Machine).ToList()
            is { Count: > 1 } machines
            && cluster.Spec.Machine!.HasPodNetwork
            ? await new PodNetworkTest(cluster, time).RunAsync(machines, cancellationToken)
            : null;
}
