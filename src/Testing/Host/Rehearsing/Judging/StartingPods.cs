using System.Collections.Immutable;
using System.Globalization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Testing.Host.Rehearsing.Judging;

/// <summary>A drain waits for new pods only if a budget makes it wait. In the copy they are ready at once, so this follows which of them
/// could still be starting. The order of a real upgrade is unknown, so the drains that hit a workload count as consecutive.</summary>
internal sealed class StartingPods(CopyFacts facts)
{
    /// <summary>For pods without timestamps.</summary>
    public static readonly TimeSpan UsualStart = TimeSpan.FromSeconds(30);

    /// <summary>kubectl checks once a second whether the evicted pods are gone.</summary>
    private static readonly TimeSpan ShortestDrain = TimeSpan.FromSeconds(1);

    /// <summary>A longer time means that the pod has lost and regained its readiness.</summary>
    private static readonly TimeSpan LongestStart = TimeSpan.FromMinutes(15);

    private readonly Dictionary<string, TimeSpan> _ages = new(StringComparer.Ordinal);
    private volatile ImmutableHashSet<string> _started = [.. facts.Original.PodsByUid.Keys];
    private volatile CopySnapshot _before = facts.Original;

    /// <summary>The workloads whose budgets keep all that they need.</summary>
    private HashSet<string> WaitedFor { get; } =
    [
        .. facts.Original.Workloads.Select(pods => pods.Key)
            .Where(workload => facts.Needs.KeptByBudgets(workload) >= facts.Needs.Of(workload)[0].Pods),
    ];

    /// <summary>By workload, the median time that its pods took to become ready.</summary>
    public static Dictionary<string, TimeSpan> TimesOf(CopySnapshot loaded)
    {
        var medians = new Dictionary<string, TimeSpan>(StringComparer.Ordinal);
        foreach (var pods in loaded.Workloads)
        {
            var times = pods.Select(StartOf).OfType<TimeSpan>().Order().ToList();
            if (times.Count > 0) medians[pods.Key] = times[times.Count / 2];
        }

        return medians;
    }

    /// <summary>Lets the time of the previous drain pass for each workload that this drain hits.</summary>
    /// <returns>The UIDs of their pods that are still starting.</returns>
    public HashSet<string> BeginDrain(CopySnapshot before, IEnumerable<Pod> leaving)
    {
        _before = before;
        var starting = new HashSet<string>(StringComparer.Ordinal);
        foreach (var workload in leaving.Select(before.WorkloadOf).Distinct(StringComparer.Ordinal))
        {
            var start = facts.StartTimes.GetValueOrDefault(workload, UsualStart);
            foreach (var pod in before.Workloads[workload].Where(pod => !HasStarted(pod)))
            {
                var age = _ages[pod.Uid] = _ages.GetValueOrDefault(pod.Uid) + ShortestDrain;
                if (age >= start) Start([pod]);
                else starting.Add(pod.Uid);
            }
        }

        return starting;
    }

    /// <summary>May be called from any thread.</summary>
    public bool HasStarted(Pod pod) =>
        CopySnapshot.IsPerNode(pod) || _started.Contains(pod.Uid) || WaitedFor.Contains(_before.WorkloadOf(pod));

    public void Start(IEnumerable<Pod> pods) => _started = _started.Union(pods.Select(pod => pod.Uid));

    /// <summary>kubectl evicts the pods of a node at once, so none of them serves while the others are replaced.</summary>
    public void Stop(IEnumerable<Pod> evicted) => _started = _started.Except(evicted.Select(pod => pod.Uid));

    private static TimeSpan? StartOf(Pod pod)
    {
        var text = pod.Annotations.GetValueOrDefault(ObjectAdapter.StartSeconds);
        if (!int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)) return null;
        var time = TimeSpan.FromSeconds(seconds);
        return time <= LongestStart ? time : null;
    }
}
