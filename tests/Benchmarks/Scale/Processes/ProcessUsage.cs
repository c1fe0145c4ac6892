using MiniKube.Benchmarks.Scale.Results;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Benchmarks.Scale.Processes;

/// <summary>The resident memory and the CPU time of the processes, by component. Thread-safe.</summary>
internal sealed class ProcessUsage
{
    public const string ApiServer = "API server", Scheduler = "scheduler", ControllerManager = "controller manager";

    private readonly Lock _gate = new();
    private readonly List<Followed> _processes = [];
    private readonly Dictionary<string, double> _largest = [];
    private double _peak;

    public void Follow(string component, int pid)
    {
        lock (_gate) _processes.Add(new Followed(component, pid));
    }

    /// <summary>Reads every second until cancelled, so that short peaks are seen.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            lock (_gate) Read();
        }
    }

    /// <summary>The most memory since the previous call: of each component, and of one of each together.</summary>
    public (List<Usage> Components, double Peak) Take()
    {
        lock (_gate)
        {
            Read();
            List<Usage> all = [.. _processes.GroupBy(p => p.Component).Select(g => new Usage(g.Key, _largest[g.Key], g.Sum(p => p.Cpu)))];
            var peak = _peak;
            _largest.Clear();
            _peak = 0;
            return (all, peak);
        }
    }

    private void Read()
    {
        _processes.ForEach(process => process.Read());
        var now = _processes.GroupBy(p => p.Component).ToDictionary(g => g.Key, g => g.Sum(p => p.Megabytes));
        foreach (var (component, megabytes) in now) _largest[component] = Math.Max(_largest.GetValueOrDefault(component), megabytes);
        var store = now.Where(c => c.Key.StartsWith("store", StringComparison.Ordinal)).Select(c => c.Value).DefaultIfEmpty().Max();
        _peak = Math.Max(_peak, store + now.Where(c => c.Key is ApiServer or Scheduler or ControllerManager).Sum(c => c.Value));
    }

    private sealed class Followed(string component, int pid)
    {
        private bool _hasEnded;

        public string Component => component;

        public double Megabytes { get; private set; }

        /// <summary>Seconds. They are kept when the process has ended.</summary>
        public double Cpu { get; private set; }

        public void Read()
        {
            var stat = _hasEnded ? null : ProcessStat.Read(pid);
            (_hasEnded, Megabytes) = (stat is null, (stat?.ResidentBytes ?? 0) / (1024.0 * 1024));
            Cpu = Math.Max(Cpu, (double)(stat?.CpuTicks ?? 0) / ProcessStat.TicksPerSecond);
        }
    }
}
