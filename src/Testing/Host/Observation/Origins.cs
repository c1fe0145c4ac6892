using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Observation;

/// <summary>Finds the origins of objects in the journal.</summary>
internal sealed class Origins
{
    private readonly Dictionary<ObjectName, Life> _latest = [];
    private readonly List<Life> _lives = [];
    private readonly ILookup<ObjectName, Life> _gone;
    private readonly List<long> _steps;
    private readonly TextMasks _masks;

    /// <param name="user">That of the operator.</param>
    /// <param name="after">The sequence number at which the scenario has begun.</param>
    public Origins(RequestJournal journal, IEnumerable<SourceObject> objects, TextMasks masks, string user, long after)
    {
        _masks = masks;
        var changes = journal.Writes().FindAll(write => write is { Changed: true, Heartbeat: false });
        _steps =
        [
            .. changes.Where(write => write.Sequence > after && write.OfUser && write.User != user).Select(write => write.Sequence),
            .. journal.Interventions.Where(sequence => sequence >= after),
        ];
        foreach (var write in changes) Take(write, write.User == user);
        var alive = objects.Select(source => _latest.GetValueOrDefault(NameOf(source))).ToHashSet();
        _gone = _lives.Where(life => life.IsOfOperator && !alive.Contains(life)).ToLookup(life => Masked(life.Name));
    }

    public Origin Of(SourceObject source)
    {
        if (!_latest.TryGetValue(NameOf(source), out var own)) return new(0, 0, 0);
        var older = _gone[Masked(own.Name)].Where(life => life.Created < own.Created).ToList();
        return new(_steps.Count(step => step <= own.Created), older.Count,
            older.Count(life => life.Name == own.Name || life.Deleted < own.Created));
    }

    private void Take(JournalEntry write, bool isOfOperator)
    {
        var name = new ObjectName(write.Resource, write.Resource == "namespaces" ? "" : write.Namespace, write.Name);
        if (write is { Code: 201, Subresource: "" })
            Begin(name, write.Sequence).IsOfOperator = isOfOperator;
        else if (write is { Verb: "delete" } or { Subresource: "eviction" })
            End(_latest.GetValueOrDefault(name) ?? Begin(name, 0));
        else if (write.Verb == "deletecollection")
            _latest.Values.Where(life => life.Name with { Name = "" } == name).ToList().ForEach(End);

        void End(Life life) => (life.Deleted, life.IsOfOperator) = (life.Deleted ?? write.Sequence, life.IsOfOperator || isOfOperator);
    }

    private Life Begin(ObjectName name, long sequence)
    {
        _lives.Add(new(name, sequence));
        return _latest[name] = _lives[^1];
    }

    private ObjectName Masked(ObjectName name) => name with { Name = _masks.Apply(name.Name) };

    private static ObjectName NameOf(SourceObject source) => new(source.Resource, source.Namespace, source.Name);

    private readonly record struct ObjectName(string Resource, string Namespace, string Name);

    /// <summary>One object, from its creation on. Times are sequence numbers.</summary>
    private sealed class Life(ObjectName name, long created)
    {
        public ObjectName Name => name;

        public long Created => created;

        public long? Deleted { get; set; }

        public bool IsOfOperator { get; set; }
    }
}
