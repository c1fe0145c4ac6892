using Google.Protobuf;

namespace MiniKube.ControlPlane.Store.Mvcc;

/// <summary>
/// Where values are stored, by <see cref="KeyVersion.ValueId"/>. Never the source of truth: it is empty at the start, and filled from
/// snapshot and log. Written by the applier only, read by any thread at any time.
/// </summary>
internal interface IValueTier : IDisposable
{
    /// <summary>Approximate size in memory and on disk.</summary>
    long AllocatedBytes { get; }

    /// <param name="value">Is copied: its bytes may change afterwards.</param>
    void Write(long id, ByteString value);

    /// <summary>Like <see cref="Write(long, ByteString)"/>, for bytes that the caller reuses afterwards.</summary>
    void Write(long id, ReadOnlySpan<byte> value) => Write(id, ByteString.CopyFrom(value));

    /// <summary>The value; null if it has been removed.</summary>
    ByteString? Read(long id);

    /// <param name="length">Length of the value as it was written.</param>
    void Remove(long id, int length);

    /// <summary>Removes values, perhaps in the background. The caller may reuse the list.</summary>
    void RemoveAll(IReadOnlyList<(long Id, int Length)> values)
    {
        foreach (var (id, length) in values) Remove(id, length);
    }

    /// <summary>Returns the disk space of removed values, as far as there is any, while reads and writes continue. Any thread.</summary>
    Task FreeSpaceAsync() => Task.CompletedTask;

    /// <summary>Deletes files found at the start that were not needed to restore the values.</summary>
    void DeleteUnusedFiles()
    {
    }

    /// <summary>Starts again without values. A tier may go on returning the old ones until <see cref="ForgetCleared"/>.</summary>
    void Clear();

    /// <summary>Readers no longer need the values from before <see cref="Clear"/>.</summary>
    void ForgetCleared()
    {
    }
}
