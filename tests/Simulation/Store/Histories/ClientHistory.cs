using MiniKube.Fakes.Histories.KeyValue;
using MiniKube.Fakes.Histories.Timelines;
using MiniKube.Fakes.Histories.Watches;
using MiniKube.Machinery.Histories.Linearizability;
using MiniKube.Simulation.Tests.Store.Oracle;

namespace MiniKube.Simulation.Tests.Store.Histories;

/// <summary>
/// The operations and watch events that the clients of a run saw. At the end the checkers that judge real clusters check them. The
/// linearizability checker knows nothing about logs and the model, so it verifies those as well.
/// </summary>
internal sealed class ClientHistory
{
    /// <summary>The number of steps after which the check of a key is given up.</summary>
    private const long Patience = 100_000;

    private readonly List<StoreOperation> _operations = [];
    private readonly List<WatchRecord> _watches = [];

    /// <summary>The number of keys whose history is linearizable.</summary>
    public int Explained { get; private set; }

    /// <summary>The number of keys for which the check was given up.</summary>
    public int Undecided { get; private set; }

    /// <summary>Adds a completed operation.</summary>
    public void Add(StoreOperation? operation, long returned, StoreAnswer answer)
    {
        if (operation is not null) _operations.Add(operation with { Returned = returned, Answer = answer });
    }

    /// <summary>Adds an operation with an unknown outcome.</summary>
    public void Add(StoreOperation? operation)
    {
        if (operation is not null) _operations.Add(operation);
    }

    public void Add(WatchRecord watch) => _watches.Add(watch);

    /// <exception cref="InvariantBrokenException">A key's history is not linearizable, or a watch received wrong events.</exception>
    public void Judge(StoreModel model)
    {
        foreach ((string key, Verdict<KeyOperation> verdict) in KeyHistories.Check(_operations, Patience))
        {
            if (verdict.Judgement == Judgement.Violated) throw new InvariantBrokenException($"{key} is not linearizable: {verdict}");
            if (verdict.Judgement == Judgement.Linearizable) Explained++;
            else Undecided++;
        }

        var timeline = new Timeline(
            Enumerable.Range(2, (int)Math.Max(0, model.Revision - 1))
                .SelectMany(r => model.ChangesAt(r))
                .Select(v => new Change(v.Mod, v.Key, v.Value, v.Version, v.Create)));
        string? problem = _watches.SelectMany(w => WatchChecker.Check(w, timeline)).FirstOrDefault();
        if (problem is not null) throw new InvariantBrokenException(problem);
    }
}
