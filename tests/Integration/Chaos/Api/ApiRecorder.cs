using System.Collections.Concurrent;
using MiniKube.Fakes.Histories.Accounts;
using MiniKube.Fakes.Histories.Watches;
using MiniKube.Machinery.Histories.Objects;

namespace MiniKube.Integration.Tests.Chaos.Api;

/// <summary>Records what the clients of a round saw.</summary>
internal sealed class ApiRecorder
{
    private readonly ConcurrentDictionary<string, int> _errors = [];
    private long _values;
    private long _newest;

    public ConcurrentQueue<ObjectOperation> Operations { get; } = [];

    public ConcurrentQueue<ObjectList> Lists { get; } = [];

    public ConcurrentQueue<OldRead> OldReads { get; } = [];

    /// <summary>Each watch, and whether it has a label selector.</summary>
    public ConcurrentQueue<(WatchRecord Watch, bool IsSelective)> Watches { get; } = [];

    /// <summary>Errors that are recognized without the rest of the history.</summary>
    public ConcurrentQueue<string> Problems { get; } = [];

    /// <summary>The newest revision in any response.</summary>
    public long Newest => Volatile.Read(ref _newest);

    /// <summary>A unique value.</summary>
    public string NextValue() => $"{Interlocked.Increment(ref _values)}";

    public void Saw(long revision)
    {
        if (revision > Newest) Volatile.Write(ref _newest, revision);
    }

    public void Add(string error) => _errors.AddOrUpdate(error, 1, (_, n) => n + 1);

    /// <summary>A summary in one line: the number of operations, and the errors.</summary>
    public override string ToString() =>
        $"{Operations.Count} operations, {Operations.Count(o => o.Answer is null)} of unknown outcome; {Lists.Count} lists, {OldReads.Count} old reads; "
        + $"{Watches.Count} watches with {Watches.Sum(w => w.Watch.Deliveries.Count)} events; errors: {string.Join("; ", _errors.OrderByDescending(e => e.Value).Select(e => $"{e.Value}x {e.Key}"))}";
}
