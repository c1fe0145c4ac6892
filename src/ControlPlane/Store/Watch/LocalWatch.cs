using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Etcdserverpb;
using Grpc.Core;

namespace MiniKube.ControlPlane.Store.Watch;

/// <summary>
/// A watch for the store's own services: a <see cref="WatchSession"/> like those of clients, read as a sequence. It ends when the watch is
/// cancelled, for example by a compaction; the caller then reads the keys and opens a new one.
/// </summary>
internal static class LocalWatch
{
    private const int MaxUnread = 16;
    private const int NoFragments = int.MaxValue;

    /// <param name="header">Creates a response header for a revision.</param>
    public static async IAsyncEnumerable<WatchResponse> ReadAsync(
        WatchHub hub, Func<long, ResponseHeader> header, WatchCreateRequest request,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var unread = Channel.CreateBounded<WatchResponse>(MaxUnread);
        var running = RunAsync(new WatchSession(hub, header, new Writer(unread.Writer), NoFragments), request, unread.Writer, stop.Token);
        try
        {
            while (await unread.Reader.WaitToReadAsync(cancellationToken))
            {
                while (unread.Reader.TryRead(out var response))
                {
                    if (response.Canceled) yield break;
                    if (response.Events.Count > 0) yield return response;
                }
            }
        }
        finally
        {
            stop.Cancel();
            await running;
        }
    }

    private static async Task RunAsync(
        WatchSession session, WatchCreateRequest request, ChannelWriter<WatchResponse> responses, CancellationToken cancellationToken)
    {
        try
        {
            await session.RunAsync(new OneRequest(request), cancellationToken);
            responses.Complete();
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            responses.Complete();
        }
        catch (Exception e)
        {
            responses.Complete(e);
        }
    }

    private sealed class OneRequest(WatchCreateRequest create) : IAsyncStreamReader<WatchRequest>
    {
        private int _calls;

        public WatchRequest Current { get; } = new() { CreateRequest = create };

        public Task<bool> MoveNext(CancellationToken cancellationToken) => Task.FromResult(_calls++ == 0);
    }

    private sealed class Writer(ChannelWriter<WatchResponse> responses) : IServerStreamWriter<WatchResponse>
    {
        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(WatchResponse message) => responses.WriteAsync(message).AsTask();

        public Task WriteAsync(WatchResponse message, CancellationToken cancellationToken) =>
            responses.WriteAsync(message, cancellationToken).AsTask();
    }
}
