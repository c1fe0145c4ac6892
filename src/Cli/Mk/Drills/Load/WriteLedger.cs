using System.Globalization;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Drills.Load;

/// <summary>A write adds a key to a ConfigMap. Keys are never changed or removed, so no later write can hide that one was lost.</summary>
/// <param name="Number">Each writer counts its writes, those that fail included.</param>
public readonly record struct Write(int Writer, int Number)
{
    private const int KeysPerObject = 50;

    public string Object => string.Create(CultureInfo.InvariantCulture, $"writes-{Writer}-{Number / KeysPerObject}");

    public string Key => Number.ToString(CultureInfo.InvariantCulture);
}

/// <summary>The writes that were acknowledged, and so must be stored and reported to every watch. Safe for concurrent use.</summary>
public sealed class WriteLedger
{
    private readonly Lock _gate = new();
    private readonly List<(Write Write, TimeSpan Sent, TimeSpan Acknowledged)> _writes = [];
    private readonly List<long> _revisions = [];
    private (TimeSpan Backup, TimeSpan Disaster)? _rolledBack;
    private long _newest;

    public int Count
    {
        get
        {
            lock (_gate) return _writes.Count;
        }
    }

    public long NewestRevision => Volatile.Read(ref _newest);

    public IReadOnlyList<long> Revisions()
    {
        lock (_gate) return [.. _revisions];
    }

    public void Add(Write write, long revision, TimeSpan sent, TimeSpan acknowledged)
    {
        lock (_gate) _writes.Add((write, sent, acknowledged));
        AddRevision(revision);
    }

    /// <summary>Records a write of a shared object. Whether that is lost shows in the history of the object.</summary>
    public void AddRevision(long revision)
    {
        lock (_gate)
        {
            _revisions.Add(revision);
            Volatile.Write(ref _newest, Math.Max(_newest, revision));
        }
    }

    /// <summary>The writes between a backup and a disaster may be missing after the restore.</summary>
    public void RollBack(TimeSpan backup, TimeSpan disaster)
    {
        lock (_gate) _rolledBack = (backup, disaster);
    }

    /// <summary>How many writes are not in these objects: without a reason, and because they were newer than the backup.</summary>
    public (int Lost, int RolledBack) Missing(IEnumerable<ConfigMap> stored)
    {
        var data = stored.ToDictionary(o => o.Metadata!.Name!, o => o.Data);
        lock (_gate)
        {
            var missing = _writes.Where(w => data.GetValueOrDefault(w.Write.Object)?.ContainsKey(w.Write.Key) != true).ToList();
            var rolledBack = missing.Count(w => w.Acknowledged >= _rolledBack?.Backup && w.Sent <= _rolledBack?.Disaster);
            return (missing.Count - rolledBack, rolledBack);
        }
    }
}
