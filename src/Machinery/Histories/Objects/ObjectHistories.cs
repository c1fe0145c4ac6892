using MiniKube.Machinery.Histories.Linearizability;

namespace MiniKube.Machinery.Histories.Objects;

/// <summary>Checks each object's part of a history: linearizability is local, so the whole is linearizable when every object is.</summary>
public static class ObjectHistories
{
    /// <summary>The verdict on each object, linearizable or not.</summary>
    public static IReadOnlyDictionary<string, Verdict<ObjectOperation>> Check(IEnumerable<ObjectOperation> history,
        long maxSteps = LinearizabilityChecker.DefaultMaxSteps) =>
            history.GroupBy(o => o.Key, StringComparer.Ordinal).ToDictionary(
                part => part.Key,
                part => LinearizabilityChecker.Check([.. part.Select(o => new TimedOperation<ObjectOperation>(o, o.Called, o.Returned))],
                    ObjectVersion.Absent, ObjectModel.Step, maxSteps),
                StringComparer.Ordinal);
}
