namespace MiniKube.Testing.Protocol;

/// <summary>Values are JSON, masked as in the comparison of states. Null if the field is absent.</summary>
internal sealed record FieldChange(string Path, string? Before = null, string? After = null);

/// <param name="Name">The namespace and the name, without what is generated.</param>
internal sealed record WriteEffect(long Sequence, string Name, List<FieldChange> Changes);

/// <param name="Secrets">All values that Secrets have had, in Base64, so that a report can hide them.</param>
internal sealed record History(List<WriteEffect> Items, HashSet<string> Secrets);
