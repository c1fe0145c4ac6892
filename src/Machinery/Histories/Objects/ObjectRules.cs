namespace MiniKube.Machinery.Histories.Objects;

/// <summary>What each request does to an object when nobody else is there.</summary>
public static class ObjectRules
{
    public static Outcome Read(ObjectState? now) => now is null ? NotFound(now) : new Outcome(200, now, now);

    public static Func<ObjectState?, Outcome> Create(ObjectState wanted) =>
        now => now is null ? new Outcome(201, wanted, wanted) : new Outcome(409, now, null);

    /// <summary>PUT: everything that clients write is as given, and what is not given is gone.</summary>
    public static Func<ObjectState?, Outcome> Replace(ObjectState wanted) =>
        now => now is null ? NotFound(now) : Written(wanted.With(beingDeleted: now.IsBeingDeleted));

    /// <summary>Sets one field and leaves the others alone.</summary>
    public static Func<ObjectState?, Outcome> Set(string field, string value) =>
        now => now is null ? NotFound(now) : Written(now.With(field, value));

    /// <summary>As <see cref="Set"/>, where the field has the expected value; refused otherwise.</summary>
    public static Func<ObjectState?, Outcome> Swap(string field, string expected, string value) =>
        now => now is null ? NotFound(now) : now[field] == expected ? Written(now.With(field, value)) : new Outcome(422, now, null);

    /// <summary>Server-side apply of one field: creates the object where there is none.</summary>
    public static Func<ObjectState?, Outcome> Apply(string field, string value) =>
        now => now is null ? Create(ObjectState.Of([KeyValuePair.Create(field, value)]))(now) : Written(now.With(field, value));

    /// <summary>Takes the finalizer off.</summary>
    public static Outcome Release(ObjectState? now) => now is null ? NotFound(now) : Written(now.With(held: false));

    public static Outcome Delete(ObjectState? now)
    {
        if (now is null) return NotFound(now);
        if (!now.IsHeld) return new Outcome(200, null, null);
        var marked = now.With(beingDeleted: true);
        return new Outcome(200, marked, marked);
    }

    private static Outcome NotFound(ObjectState? now) => new(404, now, null);

    /// <summary>An object whose last finalizer goes while it is being deleted goes too.</summary>
    private static Outcome Written(ObjectState after) => new(200, after is { IsBeingDeleted: true, IsHeld: false } ? null : after, after);
}
