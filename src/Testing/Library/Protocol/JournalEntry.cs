using System.Text.Json.Serialization;

namespace MiniKube.Testing.Protocol;

/// <summary>A write, whether it succeeded or not, or a read that was forbidden or that a search has failed. It has nothing of a Secret's
/// content.</summary>
/// <param name="Resource">As in <c>configmaps</c> or <c>deployments.apps</c>.</param>
/// <param name="Name">Empty for a collection, and for a creation that was refused before its body was read.</param>
internal sealed record JournalEntry(string User, string UserAgent, string Verb, string Resource, string Subresource, string Namespace,
    string Name)
{
    /// <summary>Rises by one with each write, in the order in which they ended.</summary>
    public long Sequence { get; init; }

    public DateTimeOffset Time { get; init; }

    public int Code { get; init; }

    /// <summary>The reason of a refusal, such as <c>Conflict</c>.</summary>
    public string? Reason { get; init; }

    /// <summary>The message of a refusal. Null for a Secret if it could quote the object.</summary>
    public string? Message { get; init; }

    public bool Changed { get; init; }

    /// <summary>The resource version of the change. For a deletion it can be a little later. Heartbeats have none.</summary>
    public long? Revision { get; init; }

    /// <summary>Whether the server made the name from <c>generateName</c>.</summary>
    public bool GeneratedName { get; init; }

    /// <summary>Whether the write can meet a conflict: it is an update, or its body mentions a resource version. For the operator of
    /// a search, the body is decoded, and must name a version.</summary>
    public bool Conditional { get; init; }

    /// <summary>A digest of what an update or a patch says, which is the same in any cluster. Null outside a search.</summary>
    public string? Content { get; init; }

    /// <summary>Like <see cref="Content"/>, but it also covers addresses, ports and certificates. Only the host has it.</summary>
    [JsonIgnore]
    public string? ExactContent { get; init; }

    /// <summary>Whether it repeats the object's last change after a pause, with other times in it.</summary>
    public bool Periodic { get; init; }

    /// <summary>Whether a user made it, and not a component of the cluster.</summary>
    public bool OfUser => UserAgent != "mk-testing-host" && !User.StartsWith("system:serviceaccount:kube-system:", StringComparison.Ordinal)
        && (!User.StartsWith("system:", StringComparison.Ordinal) || User.StartsWith("system:serviceaccount:", StringComparison.Ordinal));

    /// <summary>Whether writes like this one go on in a cluster that is at rest.</summary>
    public bool Heartbeat => Periodic
        || Resource is "leases.coordination.k8s.io" or "events" or "events.events.k8s.io" || (Resource, Subresource) is ("nodes", "status");

    [JsonIgnore]
    public string Target => $"{Resource} {Namespace}/{Name}";

    [JsonIgnore]
    public string Request => $"{Verb} {$"{Resource}/{Subresource}".TrimEnd('/')} {$"{Namespace}/{Name}".Trim('/')}".TrimEnd();

    [JsonIgnore]
    public bool LacksPermission => Code == 403 && Message?.Contains($"cannot {Verb} resource", StringComparison.Ordinal) == true;

    /// <summary>Whether it would be refused again. Conflicts, and objects that exist already or no longer, are part of normal work.
    /// </summary>
    [JsonIgnore]
    public bool IsRejected => Code is 400 or 403 or 405 or 413 or 415 or 422;

    public bool IsStep(string operatorUser) => Changed && OfUser && User != operatorUser;

    public override string ToString() => Request + (Reason is null && Code < 300 ? "" : $": {Reason ?? "refused"}");
}

/// <summary>How one user has listed and watched one resource.</summary>
internal sealed record ResourceReads(string User, string Resource)
{
    public long Lists { get; init; }

    public long Watches { get; init; }

    public int OpenWatches { get; init; }

    /// <summary>Whether it has asked for <c>resourceVersion=0</c>, which Kubernetes may answer with an old state.</summary>
    public bool AcceptsStale { get; init; }

    /// <summary>Whether it has listed with a watch that has <c>sendInitialEvents</c>.</summary>
    public bool StreamsLists { get; init; }
}

/// <param name="Sequence">That of the newest write in the journal, whether or not it was selected.</param>
internal sealed record WriteList(IEnumerable<JournalEntry> Items, long Sequence);
