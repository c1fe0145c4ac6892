using System.Buffers;
using System.Runtime.InteropServices;

namespace MiniKube.ControlPlane.Store.Wal;

/// <summary>
/// Consecutive entries of a segment whose payloads are read from the disk when they are accessed, and stay in memory only as long as
/// they are used. Reading is thread-safe.
/// </summary>
/// <param name="at">Position of the first frame in the segment.</param>
/// <param name="previous">Checksum of the previous frame.</param>
internal abstract class WalPayloads(IWalDisk disk, WalSegment segment, int at, uint previous) : MemoryManager<byte>
{
    private volatile WeakReference<byte[]>? _cached;

    /// <summary>Total size of the frames.</summary>
    protected int Length { get; private set; }

    /// <summary>Size of the frames that are in the file.</summary>
    protected virtual int Readable => Length;

    /// <summary>Adds the frame at this position of the segment; false if it has to go into a new group.</summary>
    /// <param name="payload">Its payload.</param>
    /// <param name="most">Maximum size of a group with more than one frame.</param>
    protected bool TryTake(int place, int size, int length, int most, out ReadOnlyMemory<byte> payload)
    {
        int start = place - at;
        bool fits = start == 0 || start + size <= most;
        payload = fits ? CreateMemory(start + Frame.HeaderSize, length) : default;
        if (fits) Length = start + size;
        return fits;
    }

    public override Span<byte> GetSpan() => Load();

    public override unsafe MemoryHandle Pin(int elementIndex = 0)
    {
        var pin = GCHandle.Alloc(Load(), GCHandleType.Pinned);
        return new MemoryHandle((byte*)pin.AddrOfPinnedObject() + elementIndex, pin);
    }

    /// <summary>The pin ends with its handle.</summary>
    public override void Unpin()
    {
    }

    protected override bool TryGetArray(out ArraySegment<byte> segment)
    {
        segment = Load();
        return true;
    }

    protected override void Dispose(bool disposing)
    {
    }

    /// <summary>Reads and verifies that many bytes, which end with a complete frame.</summary>
    /// <exception cref="WalCorruptException">They have changed.</exception>
    /// <exception cref="WalReleasedException">The segment was released before or while it was read.</exception>
    protected void Read(Span<byte> bytes)
    {
        try
        {
            ReadFrames(bytes);
        }
        catch (IOException failure) when (!disk.List().Contains(segment.Name))
        {
            throw new WalReleasedException($"{segment.Name} is no longer part of the log", failure);
        }
    }

    private byte[] Load()
    {
        int length = Readable;
        if (_cached?.TryGetTarget(out byte[]? cached) == true && cached.Length >= length) return cached;
        byte[] bytes = GC.AllocateUninitializedArray<byte>(length);
        Read(bytes);
        _cached = new WeakReference<byte[]>(bytes);
        return bytes;
    }

    private void ReadFrames(Span<byte> bytes)
    {
        using (IWalFile file = disk.Open(segment.Name)) file.Read(at, bytes);
        uint checksum = previous;
        for (int place = 0; place < bytes.Length;)
        {
            if (!Frame.IsValid(bytes[place..], checksum, out Frame frame))
                throw new WalCorruptException($"{segment.Name}: damaged at offset {at + place} since it was last read or written");
            checksum = frame.Checksum;
            place += frame.Size;
        }
    }
}
