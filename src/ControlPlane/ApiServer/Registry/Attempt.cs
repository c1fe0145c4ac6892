namespace MiniKube.ControlPlane.ApiServer.Registry;

/// <summary>The result of one attempt to write an object.</summary>
/// <param name="Answer">Null if the object was changed meanwhile.</param>
/// <param name="IsWritten">Whether a guarded transaction wrote the object, or would have in a dry run. Otherwise there was nothing to
/// write, and the answer may be based on an outdated object.</param>
internal readonly record struct Attempt<T>(T? Answer, bool IsWritten)
    where T : struct
{
    public static Attempt<T> Overtaken => default;

    public static Attempt<T> Written(T answer) => new(answer, true);

    public static Attempt<T> Unwritten(T answer) => new(answer, false);
}
