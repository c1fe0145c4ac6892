using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Api.Protobuf;

namespace MiniKube.ControlPlane.ApiServer.Tuning;

/// <summary>Keeps the protobuf form of an object beside its JSON, from the first time that it is listed or watched. A form that nobody
/// reads between two sweeps is dropped; its length is remembered, because a list must announce its size.</summary>
/// <param name="maxListedBytes">When the listed objects reach this size, no more are kept. Replacing the oldest would make a larger list
/// push out each object before its next use.</param>
/// <param name="maxEventBytes">The size of the most recent events that are kept.</param>
internal sealed class ProtobufCache(TimeProvider time, long maxListedBytes = 64 << 20, long maxEventBytes = 8 << 20) : IProtobufCache
{
    internal static readonly TimeSpan SweepInterval = TimeSpan.FromMinutes(1);

    /// <summary>A thread takes this many objects of a list at a time.</summary>
    private const int ChunkItems = 128;
    private const int MaxThreads = 4;

    private readonly Lock _gate = new();
    private readonly Queue<Entry> _listed = new();
    private readonly Queue<Entry> _events = new();
    private long _listedBytes;
    private long _eventBytes;
    private ITimer? _sweep;

    internal long KeptBytes => Volatile.Read(ref _listedBytes) + Volatile.Read(ref _eventBytes);

    public byte[]? Find(ProtobufForm form, StoredObject obj)
    {
        if (EntryOf(form, obj) is not { } entry)
            return null;
        entry.IsRead = true;
        return entry.Item;
    }

    public byte[] ItemOf(ProtobufForm form, StoredObject obj, bool isListed)
    {
        if (Find(form, obj) is { } kept)
            return kept;
        byte[] item = form.Item(obj.Json);
        Keep(form, obj, item, isListed);
        return item;
    }

    public async Task<long> PrepareAsync(ProtobufForm form, IReadOnlyList<StoredObject> items, CancellationToken cancellationToken)
    {
        List<StoredObject> missing = ToEncode(form, items, out long bytes);
        int taken = 0;
        var helpers = new Task[Math.Clamp(missing.Count / ChunkItems, 1, Math.Min(Environment.ProcessorCount, MaxThreads)) - 1];
        for (int i = 0; i < helpers.Length; i++)
            helpers[i] = Task.Run(EncodeChunksAsync, CancellationToken.None);
        await EncodeChunksAsync();
        await Task.WhenAll(helpers);
        cancellationToken.ThrowIfCancellationRequested();
        return bytes;

        async Task EncodeChunksAsync()
        {
            for (int end; (end = Interlocked.Add(ref taken, ChunkItems)) < missing.Count + ChunkItems;)
            {
                if (cancellationToken.IsCancellationRequested)
                    return;
                Interlocked.Add(ref bytes, Encode(form, missing, end - ChunkItems, Math.Min(end, missing.Count)));
                if (end < missing.Count)
                    await Task.Yield(); // a long list must not hold all threads of the pool
            }
        }
    }

    /// <summary>The objects whose length is unknown, and as many others as there is room for.</summary>
    internal List<StoredObject> ToEncode(ProtobufForm form, IReadOnlyList<StoredObject> items, out long otherBytes)
    {
        List<StoredObject> missing = [];
        long planned = otherBytes = 0;
        foreach (StoredObject obj in items)
        {
            Entry? entry = EntryOf(form, obj);
            if (entry is not null && (entry.Item is not null || !HasRoomFor(planned + entry.Length)))
            {
                otherBytes += entry.Length;
                continue;
            }
            planned += entry?.Length ?? 0;
            missing.Add(obj);
        }
        return missing;
    }

    private static Entry? EntryOf(ProtobufForm form, StoredObject obj) => obj.Encoded is Entry entry && entry.Form == form ? entry : null;

    private bool HasRoomFor(long bytes) => Volatile.Read(ref _listedBytes) + bytes <= maxListedBytes;

    /// <returns>The total length.</returns>
    private long Encode(ProtobufForm form, List<StoredObject> objects, int start, int end)
    {
        long bytes = 0;
        var buffer = MessageBuffer.Rent();
        for (int i = start; i < end; i++)
        {
            buffer.Clear();
            form.WriteItem(buffer, objects[i].Json);
            bytes += buffer.Length;
            if (HasRoomFor(buffer.Length))
                Keep(form, objects[i], buffer.ToArray(), isListed: true);
            else
                objects[i].Encoded ??= new Entry(form, buffer.Length);
        }
        buffer.Return();
        return bytes;
    }

    private void Keep(ProtobufForm form, StoredObject obj, byte[] item, bool isListed)
    {
        lock (_gate)
        {
            var entry = (Entry)(obj.Encoded ??= new Entry(form, item.Length));
            if (entry.Form != form || entry.Item is not null || (isListed && !HasRoomFor(item.Length)))
                return;
            (entry.Item, entry.IsRead) = (item, true);
            (isListed ? _listed : _events).Enqueue(entry);
            (isListed ? ref _listedBytes : ref _eventBytes) += item.Length;
            while (_eventBytes > maxEventBytes)
                _eventBytes -= Drop(_events.Dequeue());
            if (_sweep is not null)
                return;
            using (ExecutionContext.SuppressFlow()) // the timer must not keep this request alive
                _sweep = time.CreateTimer(static cache => ((ProtobufCache)cache!).Sweep(), this, SweepInterval, SweepInterval);
        }
    }

    /// <summary>The timer runs only while something is kept, so it also ends after the server has stopped.</summary>
    private void Sweep()
    {
        lock (_gate)
        {
            _listedBytes -= DropUnread(_listed);
            _eventBytes -= DropUnread(_events);
            if (_listed.Count + _events.Count > 0)
                return;
            _sweep?.Dispose();
            _sweep = null;
        }
    }

    private static long DropUnread(Queue<Entry> entries)
    {
        long dropped = 0;
        for (int left = entries.Count; left > 0; left--)
        {
            Entry entry = entries.Dequeue();
            if (entry.IsRead)
                entries.Enqueue(entry);
            else
                dropped += Drop(entry);
            entry.IsRead = false;
        }
        return dropped;
    }

    private static int Drop(Entry entry)
    {
        entry.Item = null;
        return entry.Length;
    }

    /// <summary>It does not refer to its object, so the queues keep no outdated JSON in memory.</summary>
    private sealed class Entry(ProtobufForm form, int length)
    {
        public ProtobufForm Form => form;

        public int Length => length;

        public byte[]? Item { get; set; }

        public bool IsRead { get; set; }
    }
}
