using System.Text.Json;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Processes.Disks;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Machinery.Cluster.Faults;

/// <summary>
/// The faults of a cluster that last until they are healed: cut connections, full and slow disks. They are recorded in the state folder, so
/// every program sees them and can heal them. Repeating a call changes nothing.
/// </summary>
public sealed class ClusterFaults
{
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private readonly LocalCluster _cluster;
    private readonly TimeProvider _time;
    private readonly NetworkCuts _cuts;

    public ClusterFaults(LocalCluster cluster) => (_cluster, _time, _cuts) = (cluster, cluster.Time, new NetworkCuts(cluster));

    private IFaultProvider Provider => _cluster.Kind.FaultsOf(_cluster);

    private string RecordFile => Path.Combine(_cluster.Paths.Run, "faults.json");

    public IReadOnlyList<Fault> Read()
    {
        try
        {
            return !File.Exists(RecordFile) ? []
                : [.. JsonSerializer.Deserialize(File.ReadAllText(RecordFile), FaultJson.Default.FaultArray)!.Where(StillLasts)];
        }
        catch (FileNotFoundException)
        {
            // Another program has just healed the last one.
            return [];
        }
    }

    /// <summary>A process cannot reach the others, or only one of them, nor they it. Unix sockets are not affected.</summary>
    /// <param name="name">A process, or a node with everything on it.</param>
    /// <param name="from">Null for all others. For this machine, another machine.</param>
    /// <exception cref="ClusterException">There is no such process, or the cut is not possible.</exception>
    public async Task CutAsync(string name, string? from, CancellationToken cancellationToken)
    {
        var cut = _cluster.NodeNumber(name) > 0
            ? await Provider.PlanNodeCutAsync(name, from, cancellationToken).ConfigureAwait(false)
            : new Fault(FaultKind.Cut, FullName(name), from is null ? null : FullName(from));
        _cuts.Require(cut);
        using var _ = await LockAsync(cancellationToken).ConfigureAwait(false);
        var before = Read();
        if (before.Contains(cut)) return;
        if (before.Count(f => f.Kind == FaultKind.Cut) == CutRules.MaxCuts)
            throw new ClusterException($"there can be {CutRules.MaxCuts} cuts at most; heal some first with `mk heal`");
        Save([.. before, cut]);
        await _cuts.ReplaceAsync(Cuts(before), Cuts(Read()), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Moves the data of a member of the store to a small disk, for which the member is restarted, and fills that disk.
    /// </summary>
    /// <exception cref="ClusterException">The process has no disk of its own.</exception>
    public async Task FillDiskAsync(string name, CancellationToken cancellationToken)
    {
        var (process, disk) = (RequireStore(name), DiskOf(name));
        using var _ = await LockAsync(cancellationToken).ConfigureAwait(false);
        Add(new Fault(FaultKind.FullDisk, process.Name));
        if (!disk.IsMounted)
            await WhileStoppedAsync(process, disk, () => disk.MountAsync(cancellationToken), cancellationToken).ConfigureAwait(false);
        disk.Fill();
    }

    /// <summary>Limits how often a member of the store can write to its disk.</summary>
    /// <exception cref="ClusterException">The process has no disk of its own, or the machine cannot do this.</exception>
    public async Task SlowDiskAsync(string name, CancellationToken cancellationToken)
    {
        var process = RequireStore(name);
        using var _ = await LockAsync(cancellationToken).ConfigureAwait(false);
        await DiskThrottle.SlowAsync(process, DiskOf(name).Folder, cancellationToken).ConfigureAwait(false);
        Add(new Fault(FaultKind.SlowDisk, process.Name));
    }

    /// <summary>Why this machine cannot slow down the disks of the store; null if it can.</summary>
    public string? FindSlowDiskObstacle()
    {
        try
        {
            foreach (var store in _cluster.Processes.Where(p => p.Spec.Kind == ProcessKind.Store))
                DiskThrottle.RequirePossible(store, DiskOf(store.Name).Folder);
            return null;
        }
        catch (ClusterException e)
        {
            return e.Message;
        }
    }

    /// <summary>Ends the faults of a process or node. Members of the store are restarted if their disk was full.</summary>
    /// <param name="name">Null for all. For a process, the faults of its node are healed, too.</param>
    /// <returns>What was healed.</returns>
    /// <exception cref="ClusterException">There is no such process or node.</exception>
    public async Task<IReadOnlyList<Fault>> HealAsync(string? name, CancellationToken cancellationToken)
    {
        var process = name is null || _cluster.NodeNumber(name) > 0 ? null : _cluster.Process(name).Spec;
        if (!File.Exists(RecordFile)) return [];
        using var _ = await LockAsync(cancellationToken).ConfigureAwait(false);
        var before = Read();
        var healed = before.Where(f => name is null || name == _cluster.Plan.MachineName
            || (process is null ? f.Affects(name) : f.AffectedName(process) is not null)).ToList();
        List<Fault> rest = [.. before.Except(healed)];
        await _cuts.ReplaceAsync(Cuts(before), Cuts(rest), cancellationToken).ConfigureAwait(false);
        foreach (var fault in healed.Where(f => f.Kind == FaultKind.SlowDisk))
            await DiskThrottle.RemoveAsync(_cluster.Process(fault.Target), DiskOf(fault.Target).Folder,
                cancellationToken).ConfigureAwait(false);
        var full = healed.Where(f => f.Kind == FaultKind.FullDisk).ToList();
        // All disks get space before the first member is restarted, because the members need a quorum.
        foreach (var fault in full) DiskOf(fault.Target).Free();
        foreach (var fault in full)
            await WhileStoppedAsync(_cluster.Process(fault.Target), DiskOf(fault.Target),
                () => DiskOf(fault.Target).RemoveAsync(cancellationToken), cancellationToken).ConfigureAwait(false);
        Save(rest);
        return healed;
    }

    /// <summary>Mounts the full disks again after a reboot. A member of the store would otherwise start without its data.</summary>
    internal async Task MountDisksAsync(CancellationToken cancellationToken)
    {
        foreach (var disk in _cluster.Processes.Where(p => p.Spec.Kind == ProcessKind.Store).Select(p => DiskOf(p.Name)))
            if (!disk.HasContents) await disk.MountAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A reboot of a machine ends all faults but a full disk, which has to be healed.</summary>
    private bool StillLasts(Fault fault) => Provider.Boot is not { } boot || fault.Kind == FaultKind.FullDisk || fault.Boot == boot;

    /// <summary>On a machine, a process also has a short name.</summary>
    internal string FullName(string name) => _cluster.NodeNumber(name) > 0 ? name : _cluster.Process(name).Name;

    private static List<Fault> Cuts(IEnumerable<Fault> faults) => [.. faults.Where(f => f.Kind == FaultKind.Cut)];

    private SmallDisk DiskOf(string name) => SmallDisk.Of(_cluster.Process(name), _cluster.Paths);

    private ClusterProcess RequireStore(string name)
    {
        var process = _cluster.Process(name);
        if (process.Spec.Kind != ProcessKind.Store)
            throw new ClusterException($"{name} has no disk of its own; only members of the store have");
        process.Container?.RequirePid();
        return process;
    }

    /// <summary>
    /// Stops the process for the work. Unless it had been stopped on purpose, it is then started, and given time to become healthy. If the
    /// work fails, it is started as well, but never without its data: a member of the store that has forgotten its votes is dangerous.
    /// </summary>
    private async Task WhileStoppedAsync(ClusterProcess process, SmallDisk disk, Func<Task> work, CancellationToken cancellationToken)
    {
        var wasStopped = process.IsStopped || process.Container is { Pid: null };
        try
        {
            await process.StopAsync(cancellationToken).ConfigureAwait(false);
            await work().ConfigureAwait(false);
        }
        finally
        {
            if (!wasStopped && disk.HasContents) await process.StartAsync(CancellationToken.None).ConfigureAwait(false);
        }

        if (wasStopped) return;
        using var http = HealthProbe.CreateClient(TimeSpan.FromSeconds(1));
        var started = _time.GetTimestamp();
        while (await HealthProbe.CheckAsync(process.Spec, http, cancellationToken).ConfigureAwait(false) is not null
            && _time.GetElapsedTime(started) < StartLimit)
            await Task.Delay(PollInterval, _time, cancellationToken).ConfigureAwait(false);
    }

    private void Add(Fault fault)
    {
        var before = Read();
        if (!before.Contains(fault)) Save([.. before, fault]);
    }

    private void Save(IReadOnlyList<Fault> faults)
    {
        if (faults.Count == 0) File.Delete(RecordFile);
        else
        {
            var boot = Provider.Boot;
            Fault[] dated = [.. faults.Select(f => f with { Since = f.Since ?? _time.GetUtcNow(), Boot = boot })];
            // Other programs may read it at any time.
            PemFiles.WritePublic(RecordFile, JsonSerializer.Serialize(dated, FaultJson.Default.FaultArray) + "\n");
        }
    }

    private Task<IDisposable> LockAsync(CancellationToken cancellationToken) =>
        FileLock.TakeAsync(Path.Combine(_cluster.Paths.Run, "breaking"), _time, cancellationToken);
}

/// <summary>The way from a cluster to its faults.</summary>
public static class FaultsOfCluster
{
    extension(LocalCluster cluster)
    {
        public ClusterFaults Faults => new(cluster);
    }
}
