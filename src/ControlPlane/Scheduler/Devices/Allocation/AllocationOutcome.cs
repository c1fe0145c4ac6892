using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.Scheduler.Devices.Allocation;

internal enum AllocationVerdict
{
    Allocated,

    /// <summary>The claims cannot be met on this node.</summary>
    Unsatisfiable,

    /// <summary>The search on this node reached its time limit.</summary>
    TimedOut,

    /// <summary>A claim, class or pool is at fault, and the pod must not be scheduled on any node.</summary>
    Error,
}

/// <summary>The allocations of all claims on one node, or the reason why there are none.</summary>
internal sealed class AllocationOutcome
{
    private readonly Func<IReadOnlyList<AllocationResult>> _build = () => [];
    private IReadOnlyList<AllocationResult>? _results;

    public AllocationOutcome(AllocationVerdict verdict, string reason) => (Verdict, Reason) = (verdict, reason);

    public AllocationOutcome(int score, Func<IReadOnlyList<AllocationResult>> build) => (Score, _build) = (score, build);

    public AllocationVerdict Verdict { get; } = AllocationVerdict.Allocated;

    /// <summary>Nodes that lack the same thing have the same reason.</summary>
    public string Reason { get; } = "";

    /// <summary>Higher where earlier entries of prioritized lists were chosen; zero without such lists.</summary>
    public int Score { get; }

    /// <summary>In the order of the claims. Built on first use, because only one node's results are needed.</summary>
    public IReadOnlyList<AllocationResult> Results => LazyInitializer.EnsureInitialized(ref _results, _build);
}

/// <summary>Ends a search from any depth. <see cref="Allocator"/> turns it into an outcome.</summary>
internal sealed class AllocationException(string message, AllocationVerdict verdict = AllocationVerdict.Error) : Exception(message)
{
    public AllocationVerdict Verdict => verdict;
}

/// <summary>The end of the time for one node, counted from construction. A limit of zero means no limit.</summary>
internal readonly struct Deadline(TimeProvider time, TimeSpan limit)
{
    private readonly long _start = time.GetTimestamp();

    public void ThrowIfPassed()
    {
        if (limit > TimeSpan.Zero && time.GetElapsedTime(_start) >= limit)
            throw new AllocationException("timed out trying to allocate devices", AllocationVerdict.TimedOut);
    }
}
