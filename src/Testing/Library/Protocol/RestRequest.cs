namespace MiniKube.Testing.Protocol;

/// <summary>The body of <c>POST /testing/rest</c>. Its times pass more slowly on a busy machine.</summary>
internal sealed record RestRequest
{
    /// <summary>For how long nothing must happen.</summary>
    public double QuietSeconds { get; set; } = 1;

    public double TimeoutSeconds { get; set; } = 60;

    /// <summary>Gives up after so many writes, without waiting for the timeout.</summary>
    public int? MaxWrites { get; set; }

    /// <summary>A user that must have an open watch. Until then it is taken to be starting.</summary>
    public string? Watcher { get; set; }

    /// <summary>Objects whose writes do not count, as <c>RESOURCE[/NAME]</c>. Rules with a path have no effect here.</summary>
    public IReadOnlyList<string> Ignore { get; set; } = [];
}

/// <param name="Sequence">That of the last write in the journal that has changed something, apart from heartbeats.</param>
/// <param name="Message">What keeps the cluster busy.</param>
internal sealed record RestResult(bool AtRest, long Sequence, string? Message = null)
{
    /// <summary>The most frequent of the writes that have prevented rest. Null if there was none.</summary>
    public IReadOnlyList<RepeatedWrite>? Writes { get; init; }

    /// <summary>The <see cref="JournalEntry.Periodic"/> writes during the wait. Null if there was none.</summary>
    public IReadOnlyList<RepeatedWrite>? Repeats { get; init; }

    /// <summary>For how long a request was in flight, in real time.</summary>
    public double BusySeconds { get; init; }
}

/// <summary>A write that one user makes again and again.</summary>
/// <param name="Target">The resource, the object and any refusal, as in <c>pods default/a, refused with 409 Conflict</c>.</param>
/// <param name="Times">Null if the writes have not been counted.</param>
internal sealed record RepeatedWrite(string User, string Verb, string Target, int? Times = null)
{
    public static string Describe(IEnumerable<RepeatedWrite> writes) => $"these writes go on:\n  {string.Join("\n  ", writes)}";

    public override string ToString() => Times switch
    {
        null => $"{User}: {Verb} {Target}",
        1 => $"{User}: {Verb} {Target} (once)",
        _ => FormattableString.Invariant($"{User}: {Verb} {Target} ({Times} times)"),
    };
}
