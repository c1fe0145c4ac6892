using System.Text.Json.Serialization;

namespace MiniKube.Testing.Protocol;

/// <summary>The body of <c>POST /testing/faults</c>. The members are the flags of <c>mk fault add</c>; see
/// docs/test/client-faults.md.</summary>
internal sealed record FaultSpec(string Kind, string User)
{
    public string? UserAgent { get; init; }

    public string? Resource { get; init; }

    public string? Namespace { get; init; }

    public string? Name { get; init; }

    public IReadOnlyList<string>? Verbs { get; init; }

    public string? Delay { get; init; }

    public long? Revision { get; init; }

    public string? RetryAfter { get; init; }

    public bool? Touch { get; init; }

    public int? Times { get; init; }

    public string? Duration { get; init; }

    public int? AtWrite { get; init; }

    public string? AtUser { get; init; }

    public string? AtVerb { get; init; }

    public string? AtResource { get; init; }

    public string? AtNamespace { get; init; }

    public string? AtName { get; init; }

    public bool? OnlyChanges { get; init; }

    /// <summary>Accepts a resource that is not served yet, named as <c>PLURAL.GROUP</c>. The search sets it, because an operator may
    /// install its own definitions.</summary>
    public bool? AllowUnserved { get; init; }

    /// <summary>For the search: only writes with this <see cref="JournalEntry.Content"/> are affected.</summary>
    public string? Content { get; init; }

    /// <summary>For the search: only writes with this content are counted.</summary>
    public string? AtContent { get; init; }
}

/// <summary>The phases of a fault, in their order.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<FaultState>))]
internal enum FaultState
{
    /// <summary>The write at which it starts has not come yet.</summary>
    [JsonStringEnumMemberName("waiting")]
    Waiting,

    [JsonStringEnumMemberName("active")]
    Active,

    [JsonStringEnumMemberName("released")]
    Released,
}

/// <param name="Fired">How many requests and watches the fault has affected.</param>
/// <param name="Withheld">How many events it keeps from open watches at this moment.</param>
internal sealed record FaultReport(string Id, FaultSpec Fault, FaultState State, int Fired, int Withheld);
