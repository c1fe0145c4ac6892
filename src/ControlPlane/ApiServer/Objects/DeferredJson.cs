namespace MiniKube.ControlPlane.ApiServer.Objects;

/// <summary>The JSON and fields of an object, built on first read. The store, event windows and watch queues only limit the stored size,
/// so objects that defaults have made much larger share a budget of <see cref="MaxGrownBytes"/>. The oldest are released and rebuilt on
/// their next read. Failures are not cached.</summary>
internal sealed class DeferredJson(int storedBytes, Func<(byte[] Json, string[] Fields)> read)
{
    internal const int MaxGrownBytes = 64 << 20;

    private static readonly Queue<Content> RecentlyGrown = new();
    private static long _grownBytes;

    private readonly Lock _gate = new();
    private Func<(byte[] Json, string[] Fields)>? _read = read;
    private volatile Content? _kept;
    private volatile WeakReference<Content>? _grown;
    private volatile string[]? _fields;
    private Task? _loading;
    private int _length;

    public sealed record Content(byte[] Json, string[] Fields)
    {
        public int FieldBytes => Fields.Sum(value => sizeof(char) * value.Length);

        public int Bytes => Json.Length + FieldBytes;
    }

    /// <summary>Small fields stay in memory after the JSON is released, so that field selectors do not rebuild the object.</summary>
    public string[] Fields => _fields ?? Value.Fields;

    public Content Value => Available ?? Read();

    /// <summary>The length of the JSON, which is still known after it has been released.</summary>
    public int Length => _length > 0 ? _length : Value.Json.Length;

    private Content? Available => _kept ?? (_grown is { } grown && grown.TryGetTarget(out Content? content) ? content : null);

    /// <summary>The first caller builds <see cref="Value"/> on its own thread. Other callers wait asynchronously.</summary>
    public Task LoadAsync()
    {
        if (Available is not null)
            return Task.CompletedTask;
        var loaded = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (Interlocked.CompareExchange(ref _loading, loaded.Task, null) is { } running)
            return running;
        try
        {
            Read();
            return Task.CompletedTask;
        }
        finally
        {
            Volatile.Write(ref _loading, null);
            loaded.SetResult();
        }
    }

    private Content Read()
    {
        lock (_gate)
        {
            if (Available is { } known)
                return known;
            var (json, fields) = _read!();
            var content = new Content(json, fields);
            _length = json.Length;
            if (!StoredObject.HasGrownMuch(storedBytes, content.FieldBytes))
                _fields = fields;
            if (_fields is null || StoredObject.HasGrownMuch(storedBytes, json.Length))
                _grown = KeepWithinBudget(content);
            else
                (_kept, _read) = (content, null); // releases the stored value
            return content;
        }
    }

    private static WeakReference<Content> KeepWithinBudget(Content content)
    {
        lock (RecentlyGrown)
        {
            RecentlyGrown.Enqueue(content);
            _grownBytes += content.Bytes;
            while (_grownBytes > MaxGrownBytes)
                _grownBytes -= RecentlyGrown.Dequeue().Bytes;
        }
        return new(content);
    }
}
