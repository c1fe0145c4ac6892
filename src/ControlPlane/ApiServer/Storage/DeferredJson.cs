namespace MiniKube.ControlPlane.ApiServer.Storage;

/// <summary>The JSON and fields of an object, made by its first reader. The store, event windows and watch queues limit only the stored
/// size, so objects that defaults have made much larger share <see cref="MaxGrownBytes"/>. The oldest are released, and made again when
/// they are read. Failures are not kept.</summary>
internal sealed class DeferredJson(int storedBytes, Func<(byte[] Json, string[] Fields)> read)
{
    internal const int MaxGrownBytes = 64 << 20;

    private static readonly Queue<Content> RecentlyGrown = new();
    private static long _grownBytes;

    private readonly Lock _gate = new();
    private Func<(byte[] Json, string[] Fields)>? _read = read;
    private volatile Content? _kept;
    private volatile WeakReference<Content>? _grown;
    private Task? _loading;
    private int _length;

    public sealed record Content(byte[] Json, string[] Fields);

    public Content Value => Available ?? Read();

    /// <summary>The length of the JSON, which is still known after it has been released.</summary>
    public int Length => _length > 0 ? _length : Value.Json.Length;

    private Content? Available => _kept ?? (_grown is { } grown && grown.TryGetTarget(out Content? content) ? content : null);

    /// <summary>The first caller makes <see cref="Value"/> on its own thread. The others wait for it without blocking theirs.</summary>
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
            if (StoredObject.HasGrownMuch(storedBytes, json.Length))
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
            _grownBytes += content.Json.Length;
            while (_grownBytes > MaxGrownBytes)
                _grownBytes -= RecentlyGrown.Dequeue().Json.Length;
        }
        return new(content);
    }
}
