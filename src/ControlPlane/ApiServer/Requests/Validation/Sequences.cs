namespace MiniKube.ControlPlane.ApiServer.Requests.Validation;

/// <summary>Changes immutable lists without copying them if nothing changes.</summary>
public static class Sequences
{
    /// <summary>Applies the function to each element. Returns the same list if the function returned every element unchanged.</summary>
    public static IReadOnlyList<T>? Map<T>(this IReadOnlyList<T>? list, Func<T, T> change)
        where T : class
    {
        T[]? changed = null;
        for (int i = 0; i < (list?.Count ?? 0); i++)
        {
            T item = change(list![i]);
            if (!ReferenceEquals(item, list[i]))
                changed ??= [.. list];
            if (changed is not null)
                changed[i] = item;
        }
        return changed ?? list;
    }
}
