using System.Collections.Concurrent;

namespace MiniKube.ControlPlane.ApiServer.Http.Discovery;

/// <summary>The forms of a document whose source can change faster than it is built. One form is built at a time, from the newest
/// source, and only while a request waits for it. Waiting requests hold no thread.</summary>
/// <param name="turn">Has a count of one.</param>
internal sealed class NewestDocuments(SemaphoreSlim turn)
{
    private readonly ConcurrentDictionary<string, (long Generation, StaticDocument Document)> _built = new(StringComparer.Ordinal);
    private volatile Source? _newest;

    /// <summary>Sets the source for all later builds. Must be called before <see cref="GetAsync"/>, and not concurrently.</summary>
    /// <param name="build">Builds the form with the given media type.</param>
    public void Replace(Func<string, StaticDocument> build) => _newest = new Source((_newest?.Generation ?? 0) + 1, build);

    /// <returns>A document that is at least as new as the source at the time of the call.</returns>
    public async Task<StaticDocument> GetAsync(string mediaType, CancellationToken cancellationToken)
    {
        long wanted = _newest!.Generation;
        if (Find(mediaType, wanted) is { } cached) return cached;
        await turn.WaitAsync(cancellationToken);
        try
        {
            return Find(mediaType, wanted) ?? await Task.Factory.StartNew(() => Build(mediaType), cancellationToken,
                TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously, TaskScheduler.Default);
        }
        finally
        {
            turn.Release();
        }
    }

    private StaticDocument? Find(string mediaType, long generation) =>
        _built.TryGetValue(mediaType, out var built) && built.Generation >= generation ? built.Document : null;

    private StaticDocument Build(string mediaType)
    {
        Source source = _newest!;
        StaticDocument document = source.Build(mediaType);
        _built[mediaType] = (source.Generation, document);
        return document;
    }

    private sealed record Source(long Generation, Func<string, StaticDocument> Build);
}
