using System.Globalization;
using MiniKube.Machinery.Histories.Linearizability;
using MiniKube.Machinery.Histories.Objects;

namespace MiniKube.Cli.Mk.Drills.Load;

/// <summary>The verdict on what clients saw of the objects that they share.</summary>
/// <param name="Operations">How many were judged.</param>
/// <param name="Unanswered">Writes that may have happened or not.</param>
/// <param name="Violations">The first objects whose history no order of its operations explains.</param>
public sealed record HistoryResult(int Operations, int Unanswered, IReadOnlyList<string> Violations);

/// <summary>
/// Checks that concurrent operations on one object are linearizable. After some operations the clients continue with a new object, and the
/// history of the old one is judged and dropped. So memory and the search stay small however long the load runs. Safe for concurrent use.
/// </summary>
public sealed class SharedHistory
{
    public const int OperationsPerObject = 100;

    /// <summary>Each write of unknown outcome may double the search.</summary>
    private const int UnansweredPerObject = 6;
    private const int MostViolations = 5;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Part> _open = [];
    private string _current = Name(1);
    private int _objects = 1;
    private HistoryResult _result = new(0, 0, []);

    /// <summary>Returns the object of the next operation. <see cref="End"/> must follow.</summary>
    public string Begin()
    {
        lock (_gate)
        {
            if (!_open.TryGetValue(_current, out var part)) _open[_current] = part = new Part();
            part.Pending++;
            return _current;
        }
    }

    /// <param name="operation">Null if it had no effect, and its response says nothing about the object.</param>
    public void End(string name, ObjectOperation? operation)
    {
        lock (_gate)
        {
            if (!_open.TryGetValue(name, out var part)) return;
            part.Pending--;
            if (operation is not null) part.Operations.Add(operation);
            var isFull = part.Operations.Count >= OperationsPerObject || part.Unanswered >= UnansweredPerObject;
            if (name == _current && isFull) _current = Name(++_objects);
            if (name != _current && part.Pending == 0) Judge(name);
        }
    }

    /// <summary>Drops the histories that have not been judged, because a restore is about to undo part of them.</summary>
    public void RollBack()
    {
        lock (_gate)
        {
            _open.Clear();
            _current = Name(++_objects);
        }
    }

    /// <summary>Judges the last object. No operation may be under way.</summary>
    public HistoryResult Finish()
    {
        lock (_gate)
        {
            foreach (var name in _open.Keys.ToList()) Judge(name);
            return _result;
        }
    }

    private static string Name(int number) => string.Create(CultureInfo.InvariantCulture, $"shared-{number}");

    private void Judge(string name)
    {
        _open.Remove(name, out var part);
        var violations = ObjectHistories.Check(part!.Operations).Values
            .Where(v => v.Judgement != Judgement.Linearizable)
            .Select(v => $"the history of {name} {(v.Judgement == Judgement.Undecided ? "was not decided" : "is not linearizable")}: {v}");
        _result = new HistoryResult(_result.Operations + part.Operations.Count, _result.Unanswered + part.Unanswered,
            [.. _result.Violations.Concat(violations).Take(MostViolations)]);
    }

    private sealed class Part
    {
        public List<ObjectOperation> Operations { get; } = [];

        public int Pending { get; set; }

        public int Unanswered => Operations.Count(o => o.Answer is null);
    }
}
