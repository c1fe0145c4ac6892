using System.Text.Json.Serialization;

namespace MiniKube.Testing.Protocol;

/// <summary>The body of <c>POST /testing/state</c> and <c>POST /testing/history</c>.</summary>
internal sealed record StateRequest
{
    /// <summary>Objects and fields to leave out, as <c>RESOURCE[/NAME][:PATH]</c>.</summary>
    public IReadOnlyList<string> Ignore { get; set; } = [];

    /// <summary>Objects to which a client gives random names, as <c>RESOURCE/PREFIX</c>.</summary>
    public IReadOnlyList<string> RandomNames { get; set; } = [];

    /// <summary>The user of the operator. Without it, objects have no <see cref="Origin"/>.</summary>
    public string? Operator { get; set; }

    /// <summary>The sequence number after which writes are steps, or are part of a history.</summary>
    public long After { get; set; }

    /// <summary>Limits a history to the writes of Secrets, which is much cheaper.</summary>
    public bool OnlySecrets { get; set; }
}

/// <summary>One object without what differs between any two clusters. Objects with generated names can have the same name here.</summary>
/// <param name="Fields">Values in JSON, by their paths.</param>
internal sealed record ObjectState(string Resource, string Namespace, string Name, Dictionary<string, string> Fields, Origin? Origin = null)
{
    /// <summary>Objects with generated names share it.</summary>
    [JsonIgnore]
    public string Id => IdOf(Resource, Namespace, Name);

    /// <summary>The types of the conditions that are false and were true, such as Progressing. They record a phase that is over.</summary>
    public IReadOnlyList<string>? EndedPhases { get; init; }

    /// <summary>Null unless the request names an operator.</summary>
    public ObjectIdentity? Identity { get; init; }

    /// <summary>Null unless the request names an operator, and that has changed the object.</summary>
    public IReadOnlyList<Rewrite>? Rewrites { get; init; }

    public static string IdOf(string resource, string namespaceName, string name) =>
        $"{resource} {$"{namespaceName}/{name}".TrimStart('/')}";

    /// <summary>The shortest beginning of a path below which this object has no field, or null. It never ends inside a key of a map, which
    /// may have dots.</summary>
    public string? AbsentPartOf(string path)
    {
        var isInBrackets = false;
        for (var end = 1; end < path.Length; end++)
        {
            var isBoundary = !isInBrackets && path[end] is '.' or '[';
            isInBrackets = path[end] == '[' || (isInBrackets && path[end] != ']');
            if (!isBoundary) continue;

            var part = path[..end];
            if (!Fields.Keys.Any(own => own.StartsWith(part, StringComparison.Ordinal) && own[end..] is [] or ['.' or '[', ..]))
                return part;
            if (part.Split('.')[^1] is "labels" or "annotations" or "data") break;
        }

        return null;
    }

    /// <summary>Whether a field records a phase that is over, and that the other object never entered. A late operator may skip one.
    /// </summary>
    public bool IsSkippedBy(ObjectState other, string path) => EndedPhases?.Select(type => $"status.conditions[{type}].")
        .Any(start => path.StartsWith(start, StringComparison.Ordinal) && !other.Fields.ContainsKey($"{start}type")) == true;
}

/// <summary>What tells an object from others in its own cluster.</summary>
/// <param name="Name">Without masks.</param>
/// <param name="Owner">The UID of its controller, or else of a pod that owns it, or null.</param>
internal sealed record ObjectIdentity(string Uid, string Name, string? Owner);

/// <summary>What takes the place of a UID when objects of two clusters are compared.</summary>
/// <param name="Step">How many steps the scenario had taken when the object was created.</param>
/// <param name="Predecessors">How many older objects of this name are gone, among those that the operator has created or deleted.
/// Generated names count as one.</param>
/// <param name="Replaced">How many of those were deleted before this one was created.</param>
internal sealed record Origin(int Step, int Predecessors, int Replaced)
{
    /// <summary>The path by which findings and rules to ignore name an origin.</summary>
    public const string Path = "metadata.uid";

    /// <summary>An operator that is late may skip a version of an object, but must not keep one that a step should have replaced.</summary>
    public bool IsOlderThan(Origin expected) => Predecessors < expected.Predecessors && Step < expected.Step;

    /// <summary>An operator that has made one object too many may delete either.</summary>
    public bool IsNewerThan(Origin expected) =>
        Predecessors > expected.Predecessors && (Replaced > expected.Replaced || Step > expected.Step);
}

/// <summary>A field that has lost its first value, and has another or none now.</summary>
/// <param name="Path">Without the indexes of lists.</param>
/// <param name="IsMasked">Whether a value was replaced that the comparison of runs masks, such as an address.</param>
/// <param name="Before">Null for a Secret, a certificate or a key.</param>
/// <param name="IsRemoved">Whether the field is now empty or missing instead.</param>
internal sealed record Rewrite(string Path, bool IsMasked, string? Before, string? After, bool IsRemoved = false);
