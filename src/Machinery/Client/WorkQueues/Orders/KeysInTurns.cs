using System.Diagnostics.CodeAnalysis;
using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Client.WorkQueues.Orders;

/// <summary>Groups of keys take turns, so that one with much work does not delay the others. The keys of one group keep their order. If the
/// shared workers are busy, a group that has none gets one of its own, unless there is only one worker. Thread-safe.</summary>
public sealed class KeysInTurns<TKey> : IQueueOrder<TKey>
    where TKey : notnull
{
    /// <summary>Workers are added gradually, so a queue has many only if its work is slow or rate limited.</summary>
    private const int WorkersPerStep = 5;
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private readonly Func<TKey, string> _groupOf;
    private readonly Dictionary<string, Queue<TKey>> _groups = new(StringComparer.Ordinal);
    private readonly Queue<string> _turns = new();

    // The keys that workers have, with their groups.
    private readonly Dictionary<TKey, string> _working = [];

    // The keys whose work has started since the last step.
    private readonly HashSet<TKey> _recent = [];

    // Set only while keys wait for the next step.
    private readonly DelayedKeys<bool> _nextStep;
    private Action? _wake;
    private volatile int _count;

    /// <param name="groupOf">Called with a lock held, so it must not use the queue.</param>
    public KeysInTurns(Func<TKey, string> groupOf, TimeProvider time)
    {
        _groupOf = groupOf;
        _nextStep = new DelayedKeys<bool>(time, _ => TakeStep());
    }

    public int Count => _count;

    /// <summary>The part of <see cref="Count"/> that belongs to one group.</summary>
    public int CountOf(string group)
    {
        lock (_gate) return _groups.GetValueOrDefault(group)?.Count ?? 0;
    }

    public void OnReady(Action wake) => _wake = wake;

    public void Push(TKey key)
    {
        lock (_gate)
        {
            Enqueue(key, _groupOf(key));
            _count++;
        }
    }

    public bool TryPop(int workers, int busy, [MaybeNullWhen(false)] out TKey key)
    {
        lock (_gate)
        {
            key = default;
            if (_count == 0) return false;
            if (_recent.Count >= workers + WorkersPerStep) _nextStep.Add(true, Step);
            else if (busy >= KeysInTurns.Workers.Max) KeysInTurns.Workers.Reached();
            else return TryStartNext(workers, busy, out key);
            return false;
        }
    }

    public void Done(TKey key)
    {
        lock (_gate)
        {
            _working.Remove(key);
            _recent.Remove(key);
        }
    }

    public IReadOnlyList<TKey> RemoveWhere(Func<TKey, bool> matches)
    {
        lock (_gate)
        {
            var all = _turns.SelectMany(group => _groups[group].Select(key => (Key: key, Group: group))).ToLookup(e => matches(e.Key));
            _turns.Clear();
            _groups.Clear();
            foreach (var (key, group) in all[false]) Enqueue(key, group);
            _count = all[false].Count();
            return [.. all[true].Select(e => e.Key)];
        }
    }

    private void Enqueue(TKey key, string group)
    {
        if (!_groups.TryGetValue(group, out var keys))
        {
            _groups.Add(group, keys = new Queue<TKey>());
            _turns.Enqueue(group);
        }

        keys.Enqueue(key);
    }

    /// <summary>Takes the next key of the first group that may have a worker. Skipped groups move to the end of the queue.</summary>
    private bool TryStartNext(int workers, int busy, [MaybeNullWhen(false)] out TKey key)
    {
        for (var left = _turns.Count; left > 0; left--)
        {
            var group = _turns.Dequeue();
            if (busy >= workers && (workers == 1 || _working.ContainsValue(group)))
            {
                _turns.Enqueue(group);
                continue;
            }

            key = _groups[group].Dequeue();
            if (_groups[group].Count > 0) _turns.Enqueue(group);
            else _groups.Remove(group);
            _working.Add(key, group);
            _recent.Add(key);
            _count--;
            return true;
        }

        key = default;
        return false;
    }

    private void TakeStep()
    {
        lock (_gate) _recent.Clear();
        _wake?.Invoke();
    }
}

internal static class KeysInTurns
{
    public static readonly Limit Workers = new("workers-per-queue", 256, "workers")
    {
        Rule = "The workers of a queue, such as that of events, which adds one for each namespace whose work hangs. With --multi-tenant, "
            + "the queues of controllers and of pod statuses do that too. At the limit, further namespaces wait.",
        InKubernetes = "A queue has a fixed number of workers, which take objects in the order of their arrival.",
    };
}
