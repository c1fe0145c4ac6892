using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Hosting.Loops;

/// <summary>One lock per key, which exists only while somebody holds it or waits for it. For a limit, use
/// <see cref="KeyedConcurrency"/>.</summary>
/// <param name="holders">How many can hold the lock of one key at the same time.</param>
public sealed class KeyedLocks(int holders = 1)
{
    internal KeyedConcurrency Turns { get; } = new(limit: null, holders);

    /// <param name="key">Null for what needs no lock.</param>
    /// <returns>Releases the lock when disposed.</returns>
    public Task<IDisposable> EnterAsync(string? key, CancellationToken cancellationToken) => Turns.EnterAsync(key, cancellationToken);
}
