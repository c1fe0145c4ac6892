namespace MiniKube.Machinery.Histories.Objects;

/// <summary>
/// An object on a sequential API server, as far as answers have told. After a write of unknown outcome the revision is not known (0), only
/// that it is at least <paramref name="Floor"/>; after a creation of unknown outcome neither is the UID (null).
/// </summary>
public sealed record ObjectVersion(ObjectState? Object, string? Uid, long Revision, long Floor)
{
    public static ObjectVersion Absent { get; } = new(null, null, 0, 0);
}

/// <summary>The sequential model that the checker holds an object's history against: each write that changes something has a revision of
/// its own, and one that changes nothing answers with the object as it is.</summary>
public static class ObjectModel
{
    /// <summary>The state after an operation; null when it cannot come next.</summary>
    public static ObjectVersion? Step(ObjectVersion now, ObjectOperation operation)
    {
        if (operation.Answer is not { } answer) return Unanswered(now, operation);
        if (operation.Precondition is { } wanted && now.Object is not null)
        {
            var met = Learn(now, wanted.Uid, wanted.Revision);
            if (answer.Code == 409) return met is null || met != now ? now : null;
            if (met is null) return null;
            now = met;
        }

        var outcome = operation.Rule(now.Object);
        if (outcome.Code != answer.Code) return null;
        if (answer.Code >= 400) return now;
        if (answer.Object is not null && !answer.Object.Equals(outcome.Shown)) return null;
        if (operation.IsDryRun) return now.Object is null ? now : Learn(now, answer.Uid, null);
        return Equals(outcome.After, now.Object) ? Learn(now, answer.Uid, answer.Revision) : Change(now, outcome.After, answer);
    }

    private static ObjectVersion? Change(ObjectVersion now, ObjectState? after, ObjectAnswer answer)
    {
        if (answer.Revision <= now.Floor) return null;
        if (now.Object is not null && Learn(now, answer.Uid, null) is null) return null;
        var floor = answer.Revision ?? now.Floor + 1;
        return after is null
            ? ObjectVersion.Absent with { Floor = floor }
            : new ObjectVersion(after, answer.Uid ?? now.Uid, answer.Revision ?? 0, floor);
    }

    /// <summary>It may have happened if it could change something; otherwise it does not matter whether it did.</summary>
    private static ObjectVersion? Unanswered(ObjectVersion now, ObjectOperation operation)
    {
        if (operation.Precondition is { } wanted && now.Object is not null)
        {
            if (Learn(now, wanted.Uid, wanted.Revision) is not { } met) return null;
            now = met;
        }

        var after = operation.Rule(now.Object).After;
        if (operation.IsDryRun || Equals(after, now.Object)) return null;
        return after is null ? ObjectVersion.Absent with { Floor = now.Floor + 1 } : new ObjectVersion(after, now.Uid, 0, now.Floor + 1);
    }

    /// <summary>What was not known is so, if it can be; null when it cannot.</summary>
    private static ObjectVersion? Learn(ObjectVersion now, string? uid, long? revision)
    {
        if (uid is not null && now.Uid is not null && uid != now.Uid) return null;
        if (revision is not null && (now.Revision > 0 ? revision != now.Revision : revision < now.Floor)) return null;
        return now with { Uid = now.Uid ?? uid, Revision = revision ?? now.Revision, Floor = Math.Max(now.Floor, revision ?? 0) };
    }
}
