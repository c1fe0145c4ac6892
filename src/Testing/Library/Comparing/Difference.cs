using MiniKube.Testing.Protocol;
using static System.FormattableString;

namespace MiniKube.Testing.Comparing;

/// <summary>Names an object in a finding. Objects with generated names share it.</summary>
internal sealed record ObjectName(string Resource, string Namespace, string Name)
{
    public static ObjectName Of(ObjectState item) => new(item.Resource, item.Namespace, item.Name);

    public override string ToString() => ObjectState.IdOf(Resource, Namespace, Name);
}

/// <summary>One way in which an object is not as it should be. Its text is a line of a finding. Its values are ready to be shown: they
/// are shortened, and the values of Secrets are hidden.</summary>
internal closed record Difference(ObjectName Subject)
{
    public sealed override string ToString() => this switch
    {
        MissingObject => $"{Subject} is missing",
        ExtraObject => $"{Subject} should not exist",
        WrongCount count => Invariant($"{Subject}: found {count.Found}, expected {count.Expected}"),
        NeedlessReplacement => $"{Subject} was replaced needlessly: it was deleted and made again ({Origin.Path})",
        MissingReplacement => $"{Subject} was not replaced: it should have been deleted and made again ({Origin.Path})",
        WrongField field => $"{Subject}: {field.Path} is {field.Actual ?? "missing"}, expected {field.Expected ?? "nothing"}",
        LostValue { IsByFault: true } lost => $"{Subject}: {lost.Path} {lost.Change}, but is written only once without faults",
        LostValue lost => $"{Subject}: {lost.Path} {lost.Change}",
        ChangedTemplate { Before: null } change => $"{Subject}: {change.Path} was added: {change.After}",
        ChangedTemplate { After: null } change => $"{Subject}: {change.Path} was removed",
        ChangedTemplate change => $"{Subject}: {change.Path} changed from {change.Before} to {change.After}",
        Removal { Count: 1 } removal => $"{Subject} was {removal.Verb}",
        Removal removal => Invariant($"{Subject}: {removal.Count} were {removal.Verb}"),
        RefusedWrite refused => $"{refused.Request} was refused: {refused.Message}",
    };
}

/// <param name="Owner">Its controller, or null.</param>
internal sealed record MissingObject(ObjectName Subject, ObjectName? Owner = null) : Difference(Subject);

/// <inheritdoc cref="MissingObject"/>
internal sealed record ExtraObject(ObjectName Subject, ObjectName? Owner = null) : Difference(Subject);

/// <summary>There are too many or too few objects with one generated name.</summary>
internal sealed record WrongCount(ObjectName Subject, int Found, int Expected) : Difference(Subject);

/// <summary>The object was deleted and made again, which the run without faults does not do.</summary>
internal sealed record NeedlessReplacement(ObjectName Subject) : Difference(Subject);

/// <summary>The object was kept, although the run without faults deletes it and makes it again.</summary>
internal sealed record MissingReplacement(ObjectName Subject) : Difference(Subject);

/// <summary>A field has another value than in the run without faults. A value is null if the field is absent.</summary>
internal sealed record WrongField(ObjectName Subject, string Path, string? Actual, string? Expected) : Difference(Subject)
{
    /// <summary>The largest part of the object that has this field, and that one of the runs lacks as a whole. Null if there is none.
    /// </summary>
    public string? Subtree { get; init; }
}

/// <summary>A field has lost a value that it should have kept. See <see cref="KeptValues"/>.</summary>
/// <param name="IsByFault">False if an upgrade has replaced the value.</param>
internal sealed record LostValue(ObjectName Subject, string Path, bool IsRemoved, bool IsByFault) : Difference(Subject)
{
    /// <summary>Null if the values must not be shown.</summary>
    public (string Before, string After)? Values { get; init; }

    public string Change => Values switch
    {
        var (before, after) => $"changed from \"{before}\" to \"{after}\"",
        null => IsRemoved ? "was removed" : "changed",
    };
}

/// <summary>An upgrade has changed a pod template, or the image of a pod. A value is null if the field is absent.</summary>
internal sealed record ChangedTemplate(ObjectName Subject, string Path, string? Before, string? After) : Difference(Subject);

/// <summary>An upgrade has deleted objects with this name.</summary>
/// <param name="IsReplaced">Whether others have taken their place.</param>
internal sealed record Removal(ObjectName Subject, int Count, bool IsReplaced) : Difference(Subject)
{
    public string Verb => IsReplaced ? "replaced" : "deleted";
}

/// <summary>After an upgrade, the server has refused a write of the new operator.</summary>
/// <param name="Request">See <see cref="JournalEntry.Request"/>.</param>
internal sealed record RefusedWrite(ObjectName Subject, string Request, string Message) : Difference(Subject);
