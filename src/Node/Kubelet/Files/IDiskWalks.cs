namespace MiniKube.Node.Kubelet.Files;

/// <summary>Measures folders in the background, and keeps the latest result for each key. For one caller at a time.</summary>
public interface IDiskWalks<T>
    where T : class
{
    /// <summary>Starts the walks that are due, and waits briefly for them.</summary>
    /// <returns>The latest result for each key that has one.</returns>
    Task<IReadOnlyDictionary<string, T>> MeasureAsync(
        IReadOnlyList<(string Namespace, string Key, Func<CancellationToken, T> Walk)> walks, CancellationToken cancellationToken);

    /// <summary>Cancels the walks of all other keys, and forgets their results.</summary>
    void KeepOnly(IEnumerable<string> keys);

    /// <summary>Cancels all walks, and forgets the results.</summary>
    void Reset();
}
