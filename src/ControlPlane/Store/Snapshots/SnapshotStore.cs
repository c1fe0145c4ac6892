using System.Globalization;
using MiniKube.Raft.V1;
using SnapshotPoint = MiniKube.Machinery.Raft.Log.SnapshotPoint;

namespace MiniKube.ControlPlane.Store.Snapshots;

/// <summary>
/// The snapshot files of a member. A file gets its final name only when it is complete and durable: it is written under a temporary name,
/// synced and renamed, and then the folder is synced.
/// </summary>
internal sealed class SnapshotStore
{
    private const string Suffix = ".snap";
    private const string Unfinished = ".tmp";
    private const int CopyBytes = 256 << 10;
    private readonly ISnapshotFolder _folder;
    private readonly SnapshotTimings? _timings;
    private int _written;

    /// <summary>Uses a folder, and deletes unfinished files that a crash has left.</summary>
    /// <param name="timings">Measures how long files take; may be null.</param>
    public SnapshotStore(ISnapshotFolder folder, SnapshotTimings? timings = null)
    {
        _folder = folder;
        _timings = timings;
        foreach (string left in folder.List().Where(n => n.EndsWith(Unfinished, StringComparison.Ordinal))) folder.Delete(left);
    }

    public SnapshotStore(string folder)
        : this(new PosixSnapshotFolder(folder))
    {
    }

    /// <summary>The indexes of all complete files, oldest first.</summary>
    public IReadOnlyList<ulong> Indexes() =>
        [.. _folder.List().Where(n => n.EndsWith(Suffix, StringComparison.Ordinal))
            .Select(n => ulong.Parse(n[..^Suffix.Length], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture))
            .Order()];

    /// <summary>Size of a file in bytes; 0 if there is none for this index.</summary>
    public long SizeOf(ulong index) => _folder.SizeOf(NameOf(index));

    /// <summary>Opens a file for reading; null if there is none for this index.</summary>
    public Stream? Open(ulong index) => _folder.Open(NameOf(index));

    /// <summary>Stores a snapshot of this member.</summary>
    public Task SaveAsync(SnapshotHeader header, Func<Stream, Task> writeState, CancellationToken cancellationToken) =>
        WriteDurablyAsync(
            header.Point.Index, file => SnapshotFile.WriteAsync(file, header, writeState, cancellationToken), verify: null,
            cancellationToken);

    /// <summary>Stores a snapshot received from another member, after verifying its hash and its position in the log.</summary>
    /// <exception cref="InvalidDataException">It is damaged, or not the one that was offered.</exception>
    public Task ReceiveAsync(SnapshotPoint offered, Stream source, CancellationToken cancellationToken) =>
        WriteDurablyAsync(
            offered.Index,
            file => source.CopyToAsync(file, CopyBytes, cancellationToken),
            async file =>
            {
                await SnapshotFile.VerifyAsync(file, cancellationToken);
                SnapshotHeader header = SnapshotFile.ReadHeader(file);
                if (header.Point.Index != offered.Index || header.Point.Term != offered.Term)
                    throw new InvalidDataException($"received snapshot {header.Point.Index} instead of {offered.Index}");
            },
            cancellationToken);

    /// <summary>Deletes the files before an index, and returns the index of the oldest one kept; 0 if there is none.</summary>
    public ulong Prune(ulong before)
    {
        IReadOnlyList<ulong> indexes = Indexes();
        foreach (ulong index in indexes.Where(i => i < before)) _folder.Delete(NameOf(index));
        return indexes.FirstOrDefault(i => i >= before);
    }

    private static string NameOf(ulong index) => index.ToString("x16", CultureInfo.InvariantCulture) + Suffix;

    private async Task WriteDurablyAsync(
        ulong index, Func<Stream, Task> write, Func<Stream, Task>? verify, CancellationToken cancellationToken)
    {
        string temporary = $"{index:x16}.{Interlocked.Increment(ref _written)}{Unfinished}";
        long began = _timings?.Now ?? 0;
        try
        {
            await using (DurableStream file = _folder.Create(temporary))
            {
                await write(file);
                await file.FlushAsync(cancellationToken);
                long synced = _timings?.Now ?? 0;
                file.Sync();
                _timings?.Synced(isSent: verify is not null, synced);
            }

            if (verify is not null)
            {
                await using Stream written = _folder.Open(temporary) ?? throw new IOException($"{temporary} has vanished");
                await verify(written);
            }

            _folder.Rename(temporary, NameOf(index));
            _timings?.Saved(isSent: verify is not null, began);
        }
        finally
        {
            _folder.Delete(temporary);
        }
    }
}
