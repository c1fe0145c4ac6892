using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Cli.Mk.Drills.Load;

/// <summary>What one client has listed and watched, and whether that kept the guarantees of a watch: each change is reported once, in
/// order, and the client ends up with the objects that the store has. Safe for concurrent use.</summary>
public sealed class WatchAudit
{
    private readonly Lock _gate = new();
    private readonly List<long> _reported = [];

    /// <summary>The revisions that lists have skipped. No events are due for them.</summary>
    private readonly List<(long After, long Through)> _skipped = [];
    private Dictionary<string, long> _objects = [];
    private long _position;

    /// <summary>The revision to continue the watch from.</summary>
    public long Position => Volatile.Read(ref _position);

    /// <summary>Events that were not newer than what the client already had.</summary>
    public int Duplicates { get; private set; }

    /// <summary>How often the connection broke or was refused.</summary>
    public int Interruptions { get; private set; }

    /// <summary>How often the server could not continue the watch, so that the client had to list again.</summary>
    public int RepeatedLists
    {
        get
        {
            lock (_gate) return Math.Max(0, _skipped.Count - 1);
        }
    }

    /// <param name="objects">The revision of each object, by name.</param>
    public void Listed(long revision, IReadOnlyDictionary<string, long> objects)
    {
        lock (_gate)
        {
            _skipped.Add((_position, revision));
            (_position, _objects) = (revision, objects.ToDictionary());
        }
    }

    public void Reported(WatchEventType type, string name, long revision)
    {
        lock (_gate)
        {
            if (type != WatchEventType.Bookmark)
            {
                if (revision <= _position) Duplicates++;
                _reported.Add(revision);
                if (type == WatchEventType.Deleted) _objects.Remove(name);
                else _objects[name] = revision;
            }

            _position = Math.Max(_position, revision);
        }
    }

    public void Interrupted() => Interruptions++;

    /// <summary>How many of these changes were neither reported nor part of a list.</summary>
    public int CountMissed(IEnumerable<long> revisions)
    {
        lock (_gate) return revisions.Except(_reported).Count(r => !_skipped.Exists(s => s.After < r && r <= s.Through));
    }

    /// <param name="stored">The revision of each object, by name.</param>
    public bool Matches(IReadOnlyDictionary<string, long> stored)
    {
        lock (_gate) return _objects.Count == stored.Count && _objects.All(o => stored.GetValueOrDefault(o.Key) == o.Value);
    }
}
