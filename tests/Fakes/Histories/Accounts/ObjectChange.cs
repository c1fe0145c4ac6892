using MiniKube.Fakes.Histories.Timelines;
using MiniKube.Machinery.Histories.Objects;

namespace MiniKube.Fakes.Histories.Accounts;

/// <summary>An object at one revision, as the store has it; null when it was deleted.</summary>
public sealed record ObjectChange(long Revision, string Key, ObjectState? Object)
{
    /// <summary>An event of a watch, in the form that <see cref="Watches.WatchChecker"/> compares.</summary>
    /// <param name="type">ADDED, MODIFIED or DELETED.</param>
    /// <param name="shown">The object that the event carries; of a deletion, as it was last.</param>
    public static Change Event(long revision, string key, string type, ObjectState shown) => new(revision, key, $"{type} {shown}", 0, 0);
}
