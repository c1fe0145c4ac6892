using System.Buffers.Binary;
using MiniKube.ControlPlane.Store.Consensus;

namespace MiniKube.Store.Tests.Consensus;

/// <summary>
/// A state machine that keeps a list of requests. A repeated request is ignored, so callers can retry. The result is the position in the
/// list, starting at 1.
/// </summary>
internal sealed class ListMachine : IStateMachine, IHashedState
{
    private readonly List<byte[]> _items = [];

    public IReadOnlyList<string> Items
    {
        get { lock (_items) return [.. _items.Select(i => System.Text.Encoding.UTF8.GetString(i))]; }
    }

    public int Restores { get; private set; }

    /// <summary>The size that the machine claims to have.</summary>
    public long Size { get; set; }

    /// <summary>What writing a snapshot throws; null if it succeeds.</summary>
    public Exception? SnapshotFailure { get; set; }

    /// <summary>Called before each item of a snapshot is written, where the real machine reads a value from the disk.</summary>
    public Action Reading { get; set; } = () => { };

    /// <summary>What <see cref="IsQuick"/> throws; null if it succeeds.</summary>
    public Exception? InspectionFailure { get; set; }

    public bool IsQuick(ReadOnlySpan<byte> request) => InspectionFailure is { } failure ? throw failure : false;

    public void Apply(in CommittedEntry entry, IApplyContext context)
    {
        byte[] request = entry.Request.ToArray();
        int position;
        lock (_items)
        {
            position = _items.FindIndex(i => i.AsSpan().SequenceEqual(request));
            if (position < 0)
            {
                position = _items.Count;
                _items.Add(request);
            }
        }

        if (context.HasCaller) context.SetResult(position + 1);
    }

    public void CompleteBatch(ulong appliedIndex)
    {
    }

    public Task<HistoryHash?> HashAsync(long revision, CancellationToken cancellationToken) =>
        throw new InvalidDataException("a value is missing");

    public ISnapshotSource CaptureSnapshot()
    {
        lock (_items) return new Source([.. _items], SnapshotFailure, Reading);
    }

    public async Task RestoreAsync(Stream source, ulong appliedIndex, CancellationToken cancellationToken)
    {
        Restores++;
        var items = new List<byte[]>();
        var length = new byte[4];
        while (await source.ReadAtLeastAsync(length, 4, throwOnEndOfStream: false, cancellationToken) == 4)
        {
            var item = new byte[BinaryPrimitives.ReadInt32LittleEndian(length)];
            await source.ReadExactlyAsync(item, cancellationToken);
            items.Add(item);
        }

        lock (_items)
        {
            _items.Clear();
            _items.AddRange(items);
        }
    }

    private sealed class Source(List<byte[]> items, Exception? failure, Action reading) : ISnapshotSource
    {
        public async Task WriteToAsync(Stream target, CancellationToken cancellationToken)
        {
            if (failure is not null) throw failure;
            var length = new byte[4];
            foreach (byte[] item in items)
            {
                reading();
                BinaryPrimitives.WriteInt32LittleEndian(length, item.Length);
                await target.WriteAsync(length, cancellationToken);
                await target.WriteAsync(item, cancellationToken);
            }
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
