namespace MiniKube.Node.Kubelet.Resources;

/// <summary>The cgroup driver systemd: each cgroup is a slice, and its limits are properties of that unit, because systemd overwrites the
/// files when it is reloaded. Takes and returns the names of <see cref="CgroupPath"/>.</summary>
/// <param name="files">Reads the cgroups, and kills what is left in them.</param>
public sealed class SystemdPodCgroups(PodCgroups files, ISlices slices, ILogger log) : IPodCgroups
{
    private const ulong Infinity = ulong.MaxValue;

    /// <summary>The workers of a namespace's pods share its slice.</summary>
    private readonly Lock _gate = new();

    /// <summary>The properties that this kubelet has given to each slice, by its path.</summary>
    private readonly Dictionary<string, Dictionary<string, ulong>> _applied = new(StringComparer.Ordinal);

    private long? _namespacePids;

    private string WeightProperty => files.Unified ? "CPUWeight" : "CPUShares";

    /// <exception cref="IOException">systemd has refused, or does not respond.</exception>
    public bool Ensure(string path, CgroupLimits limits)
    {
        var (slice, ns) = (PathOf(path), CgroupPath.NamespaceOf(path));
        // Cgroup v1 refuses a limit below the usage, and systemd would only log that.
        var fits = files.Unified || limits.MemoryBytes is not { } bytes || files.LimitMemory(slice, bytes);
        lock (_gate)
        {
            // The parent comes first. Otherwise, systemd would create it as a unit that is not transient.
            if (ns is not null) Apply(PathOf(ns), NamespaceProperties(PathOf(ns), slice, files.WeightFor(limits)));
            Apply(slice, Properties(fits ? limits : limits with { MemoryBytes = null }));
            if (ns is not null) files.LimitHugePages(slice, limits.HugePages);
        }

        return fits;
    }

    public bool Remove(string path)
    {
        var slice = PathOf(path);
        // systemd would give the remaining processes 90 seconds to end.
        if (!files.RemoveChildren(slice)) return false;
        lock (_gate)
        {
            return Attempt(() =>
            {
                Stop(slice);
                if (CgroupPath.NamespaceOf(path) is not { } ns) return;
                if (files.ChildrenOf(PathOf(ns)).Count == 0) Stop(PathOf(ns));
                else Apply(PathOf(ns), NamespaceProperties(PathOf(ns)));
            }) && !files.Exists(slice);
        }
    }

    public IReadOnlyList<(string Uid, string Path)> List(string cgroupRoot) =>
    [
        .. from ns in Namespaces(cgroupRoot)
           from step in StepsBelow(ns)
           where step.StartsWith("pod", StringComparison.Ordinal)
           select (step["pod".Length..], $"{ns}/{step}"),
    ];

    public void LimitNamespaces(string cgroupRoot, long pids)
    {
        lock (_gate)
        {
            _namespacePids = pids;
            foreach (var slice in Namespaces(cgroupRoot).Select(PathOf)) Attempt(() => Apply(slice, NamespaceProperties(slice)));
        }
    }

    public CgroupUsage Measure(string path) => files.Measure(PathOf(path));

    public NamespaceMemory MeasureNamespace(string path) => files.MeasureNamespace(PathOf(path));

    private static string PathOf(string name) => CgroupDriver.Systemd.PathOf(name);

    /// <summary>systemd saves a quota in whole percent of a CPU, and cgroup v1 refuses one below that of a container.</summary>
    private static ulong QuotaPerSecond(long quota, long period) => (ulong)(((quota * 100) + period - 1) / period * 10_000);

    private IEnumerable<string> Namespaces(string cgroupRoot) =>
        StepsBelow(CgroupPath.Kubepods(cgroupRoot)).Where(CgroupPath.IsNamespace).Select(ns => $"{CgroupPath.Kubepods(cgroupRoot)}/{ns}");

    private IEnumerable<string> StepsBelow(string name) => files.ChildrenOf(PathOf(name)).Select(CgroupDrivers.LastStepOf).OfType<string>();

    private Dictionary<string, ulong> Properties(CgroupLimits limits)
    {
        var properties = new Dictionary<string, ulong>(StringComparer.Ordinal)
        {
            [WeightProperty] = (ulong)files.WeightFor(limits),
            ["CPUQuotaPerSecUSec"] = limits.CpuQuotaMicroseconds is { } quota ? QuotaPerSecond(quota, limits.CpuPeriod) : Infinity,
        };
        if (limits.CpuPeriod != CgroupLimits.DefaultCpuPeriod) properties["CPUQuotaPeriodUSec"] = (ulong)limits.CpuPeriod;
        if (limits.MemoryBytes is { } bytes) properties["MemoryMax"] = (ulong)bytes;
        if (limits.Pids is { } pids) properties["TasksMax"] = (ulong)pids;
        return properties;
    }

    /// <summary>A namespace has the CPU weight of all its pods.</summary>
    /// <param name="pod">The slice of a pod that is about to get <paramref name="weight"/>.</param>
    private Dictionary<string, ulong> NamespaceProperties(string slice, string? pod = null, long weight = 0)
    {
        var properties = new Dictionary<string, ulong>(StringComparer.Ordinal);
        var sum = Math.Min(weight + files.ChildrenOf(slice).Where(child => child != pod).Sum(files.WeightOf), files.MaxWeight);
        if (sum > 0) properties[WeightProperty] = (ulong)sum;
        if (_namespacePids is { } pids) properties["TasksMax"] = (ulong)pids;
        return properties;
    }

    /// <summary>Calls systemd only if something changes.</summary>
    private void Apply(string slice, Dictionary<string, ulong> properties)
    {
        // After a failure, the state of the slice is unknown.
        if (!_applied.Remove(slice, out var known) || !files.Exists(slice))
        {
            slices.Start(Path.GetFileName(slice), properties);
            known = properties;
        }
        else if (properties.Except(known).ToDictionary(StringComparer.Ordinal) is { Count: > 0 } changed)
        {
            slices.Change(Path.GetFileName(slice), changed);
            foreach (var (name, value) in changed) known[name] = value;
        }

        _applied[slice] = known;
    }

    private void Stop(string slice)
    {
        if (!_applied.Remove(slice) && !files.Exists(slice)) return;
        slices.Remove(Path.GetFileName(slice));
        // With cgroup v1, the runtime also creates it in the hierarchies that systemd does not manage.
        files.Remove(slice);
    }

    private bool Attempt(Action change)
    {
        try
        {
            change();
            return true;
        }
        catch (IOException e)
        {
            log.CgroupChangeFailed(e.Message);
            return false;
        }
    }
}
