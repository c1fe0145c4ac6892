namespace MiniKube.ControlPlane.Store.Wal;

/// <summary>
/// Segments. The next one is prepared in the background, starting when the current one is an eighth full, and at full speed once it is half
/// full. Taking it into use only needs a rename. Segments that are covered by a snapshot are cleared and reused.
/// </summary>
public sealed partial class WriteAheadLog
{
    private const int SmallestSegment = 1 << 20;
    private readonly Queue<SegmentInUse> _segments = new();
    private readonly Lock _spareLock = new();
    private WalSegment _current;
    private IWalFile? _spare;
    private Task? _preparing;

    /// <summary>Why the next segment could not be created, or null. While it is set, new requests should be refused.</summary>
    public WalNoSpaceException? SpaceShortage { get; private set; }

    /// <summary>The next segment is being created in the background.</summary>
    public bool IsPreparing
    {
        get { lock (_spareLock) return _preparing is not null; }
    }

    /// <summary>Number of segments in use.</summary>
    public int SegmentCount => _segments.Count;

    /// <summary>Releases segments whose entries are all covered by a durable, marked snapshot.</summary>
    /// <param name="all">Frees as much space as possible: no segment is kept for reuse, and the current one is given up too if the next one
    /// is ready and smaller.</param>
    /// <returns>The index up to which payloads can no longer be read; null if nothing was released.</returns>
    public ulong? Release(ulong through, bool all = false)
    {
        if (all && _spare is { } next && next.Length < _file.Length) BeginNextSegment(0);
        if (_segments.Count < 2 || _segments.ElementAt(1).FirstIndex > through + 1) return null;
        Flush(sync: true);
        while (_segments.Count > 1 && _segments.ElementAt(1).FirstIndex <= through + 1)
        {
            string name = _segments.Dequeue().Segment.Name;
            if (!all && IsReusable(name)) _disk.Rename(name, WalSegment.UnfinishedSpare);
            else _disk.Delete(name);
        }

        return _segments.Peek().FirstIndex - 1;
    }

    /// <summary>Tries again to create the next segment after a shortage.</summary>
    public void RetrySpare()
    {
        if (SpaceShortage is not null) BeginSpare();
    }

    /// <summary>Waits for background work.</summary>
    public Task SettleAsync()
    {
        lock (_spareLock) return _preparing ?? Task.CompletedTask;
    }

    /// <summary>
    /// Whether a released segment can become the next one. A segment smaller than usual comes from a full disk, and its space is needed for
    /// other things.
    /// </summary>
    private bool IsReusable(string name)
    {
        lock (_spareLock)
            if (_spare is not null || _preparing is not null) return false;
        using IWalFile file = _disk.Open(name);
        return file.Length >= _options.SegmentBytes;
    }

    private void BeginSpare()
    {
        lock (_spareLock)
        {
            if (_spare is not null || _preparing is not null) return;
            bool throttled = SpaceShortage is null; // otherwise writes may be waiting for it
            _preparing =
                Task.Factory.StartNew(() => PrepareSpare(0, throttled), CancellationToken.None,
                    TaskCreationOptions.DenyChildAttach | TaskCreationOptions.LongRunning, _options.Background);
        }
    }

    private void EnsureSpare(int bytes)
    {
        Task? running;
        lock (_spareLock) running = _preparing;
#pragma warning disable VSTHRD002 // The writer has nothing else to do: it cannot go on without a segment.
        if (running is not null) _disk.StopThrottling();
        running?.Wait();
#pragma warning restore VSTHRD002
        if (_spare is not null && _spare.Length >= bytes) return;
        _spare?.Dispose();
        _spare = null;
        PrepareSpare(bytes, throttled: false);
        if (SpaceShortage is { } shortage) throw shortage;
    }

    /// <summary>
    /// Creates a segment of the usual size, or a smaller one of at least <paramref name="least"/> bytes if the disk is almost full.
    /// </summary>
    private void PrepareSpare(int least, bool throttled)
    {
        try
        {
            CreateLargest(Math.Max(least, Math.Min(_options.SegmentBytes, SmallestSegment)), throttled);
            _disk.Rename(WalSegment.UnfinishedSpare, WalSegment.Spare);
            IWalFile file = _disk.Open(WalSegment.Spare);
            lock (_spareLock) _spare = file;
            SpaceShortage = null;
        }
        catch (IOException failure)
        {
            SpaceShortage = failure as WalNoSpaceException ?? new WalNoSpaceException("the next log segment could not be made", failure);
        }
        finally
        {
            lock (_spareLock) _preparing = null;
        }
    }

    private void CreateLargest(int least, bool throttled)
    {
        bool isSmall = _options.StartsSmall && _file is null; // there is no file until the first segment has begun
        for (int size = isSmall ? least : Math.Max(_options.SegmentBytes, least); ; size = Math.Max(size / 2, least))
        {
            try
            {
                _disk.Create(WalSegment.UnfinishedSpare, size, throttled).Dispose();
                return;
            }
            catch (WalNoSpaceException) when (size > least)
            {
                // A smaller one may fit.
            }
        }
    }

    /// <summary>Closes the current segment and continues in the prepared one.</summary>
    private void BeginNextSegment(int frame)
    {
        Flush(sync: true);
        EnsureSpare(Math.Max(frame + 8192, Math.Min(_options.SegmentBytes, 1 << 20)));
        _file.Dispose();
        StartSegment(new WalSegment(_current.Sequence + 1));
    }

    private void StartSegment(WalSegment segment, string? temporaryName = null)
    {
        lock (_spareLock)
        {
            _file = _spare ?? throw new IOException("no spare segment");
            _spare = null;
        }

        _disk.Rename(WalSegment.Spare, temporaryName ?? segment.Name);
        _current = segment;
        uint previous = _checksum;
        _written = _durable = 0;
        _checksum = 0;
        Span<byte> header = stackalloc byte[SegmentHeader.PayloadSize];
        SegmentHeader.Encode(header, _owner, previous);
        WriteFrame(FrameType.SegmentHeader, 0, segment.Sequence, _nextIndex, header);
        _appended = null;
        _segments.Enqueue(new SegmentInUse(segment, _nextIndex));
        if (_mark != SnapshotPoint.Origin) Append(_mark);
        Append(_hardState);
    }

    /// <param name="FirstIndex">The next index when the segment was started.</param>
    private readonly record struct SegmentInUse(WalSegment Segment, ulong FirstIndex);
}
