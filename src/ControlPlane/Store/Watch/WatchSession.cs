using System.Threading.Channels;
using Etcdserverpb;
using Grpc.Core;
using MiniKube.ControlPlane.Store.Mvcc;

namespace MiniKube.ControlPlane.Store.Watch;

/// <summary>
/// A Watch stream with its watchers. A single loop creates, cancels and serves them, so that a watcher's events are in order, revisions are
/// never split, and progress is only reported after everything up to it has been sent.
/// </summary>
internal sealed partial class WatchSession
{
    /// <summary>The id in responses that concern no watcher.</summary>
    private const long NoWatcher = -1;

    private const int MaxQueuedRequests = 128;

    private readonly WatchHub _hub;
    private readonly Func<long, ResponseHeader> _header;
    private readonly IServerStreamWriter<WatchResponse> _responses;
    private readonly int _maxResponseBytes;
    private readonly Dictionary<long, Watcher> _watchers = [];
    private readonly Channel<WatchRequest> _requests = Channel.CreateBounded<WatchRequest>(MaxQueuedRequests);
    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private readonly Func<WatchCreateRequest, ValueTask<string?>>? _refusal;
    private volatile bool _progressDue;
    private long _nextId;

    /// <param name="header">Creates a response header for a revision.</param>
    /// <param name="refusal">Returns why a watch may not be created; null if it may. Without this, all may.</param>
    /// <param name="maxResponseBytes">Larger responses are split for watchers that allow fragments.</param>
    public WatchSession(
        WatchHub hub, Func<long, ResponseHeader> header, IServerStreamWriter<WatchResponse> responses, int maxResponseBytes,
        Func<WatchCreateRequest, ValueTask<string?>>? refusal = null)
    {
        _hub = hub;
        _header = header;
        _responses = responses;
        _maxResponseBytes = maxResponseBytes;
        _refusal = refusal;
    }

    /// <summary>Serves the stream until it fails or the token is cancelled. As in etcd, watches outlast the last request.</summary>
    public async Task RunAsync(IAsyncStreamReader<WatchRequest> requests, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var serving = ServeAsync(stop.Token);
        var receiving = ReceiveAsync(requests, stop.Token);
        try
        {
            // A failure of either task ends the session. If the client has only closed its sending side, the watches continue.
            await await Task.WhenAny(serving, receiving);
            await serving;
        }
        finally
        {
            stop.Cancel();
            await Task.WhenAll(serving, receiving).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            _hub.RemoveAll([.. _watchers.Values]);
        }
    }

    /// <summary>Notifies idle watchers that requested it of the current revision. Any thread.</summary>
    public void ProgressDue()
    {
        _progressDue = true;
        Wake();
    }

    private void Wake() => _wake.Writer.TryWrite(true);

    private async Task ReceiveAsync(IAsyncStreamReader<WatchRequest> requests, CancellationToken cancellationToken)
    {
        while (await requests.MoveNext(cancellationToken))
        {
            await _requests.Writer.WriteAsync(requests.Current, cancellationToken);
            Wake();
        }
    }

    private async Task ServeAsync(CancellationToken cancellationToken)
    {
        while (await _wake.Reader.WaitToReadAsync(cancellationToken))
        {
            _wake.Reader.TryRead(out _);
            while (_requests.Reader.TryRead(out var request)) await HandleAsync(request, cancellationToken);
            var revision = await DeliverAsync(cancellationToken);
            if (!_progressDue) continue;
            _progressDue = false;
            await NotifyQuietAsync(revision, cancellationToken);
        }
    }

    private async Task HandleAsync(WatchRequest request, CancellationToken cancellationToken)
    {
        switch (request.RequestUnionCase)
        {
            case WatchRequest.RequestUnionOneofCase.CreateRequest:
                await CreateAsync(request.CreateRequest, cancellationToken);
                break;
            case WatchRequest.RequestUnionOneofCase.CancelRequest:
                await CancelAsync(request.CancelRequest.WatchId, cancellationToken);
                break;
            case WatchRequest.RequestUnionOneofCase.ProgressRequest:
                var revision = await DeliverAsync(cancellationToken);
                if (_watchers.Values.Any(w => w.IsInTheFuture(revision))) break;
                await SendAsync(new WatchResponse { Header = _header(revision), WatchId = NoWatcher }, cancellationToken);
                break;
        }
    }

    private async Task CreateAsync(WatchCreateRequest request, CancellationToken cancellationToken)
    {
        var range = KeyRange.Of(FirstKey(request), request.RangeEnd);
        if ((_refusal is null ? null : await _refusal(request)) is { } denied)
        {
            await RefuseAsync(denied, cancellationToken);
            return;
        }

        if (Refuse(request, range) is { } reason)
        {
            await RefuseAsync(reason, cancellationToken);
            return;
        }

        var watcher = new Watcher(TakeId(request.WatchId), range, request, Wake);
        _watchers.Add(watcher.Id, watcher);
        var view = _hub.Add(watcher);
        watcher.Start = request.StartRevision == 0 ? view.Revision + 1 : request.StartRevision;
        await SendAsync(new WatchResponse { Header = _header(view.Revision), WatchId = watcher.Id, Created = true }, cancellationToken);
        if (watcher.Start < view.CompactRevision) await CancelCompactedAsync(watcher, cancellationToken);
        else if (watcher.Start <= view.Revision) await ServeAsync(watcher, watcher.Start, view.Revision, cancellationToken);
    }

    /// <summary>An empty key means the first possible one.</summary>
    public static Google.Protobuf.ByteString FirstKey(WatchCreateRequest request) =>
        request.Key.IsEmpty ? Google.Protobuf.ByteString.CopyFrom(0) : request.Key;

    private Task RefuseAsync(string reason, CancellationToken cancellationToken) => SendAsync(
        new WatchResponse
        {
            Header = _header(_hub.TakePending([]).View.Revision),
            WatchId = NoWatcher,
            Created = true,
            Canceled = true,
            CancelReason = reason,
        },
        cancellationToken);

    private string? Refuse(WatchCreateRequest request, KeyRange range)
    {
        if (range.IsEmpty) return "mvcc: watcher range is empty";
        return request.WatchId != 0 && _watchers.ContainsKey(request.WatchId)
            ? "mvcc: duplicate watch ID provided on the WatchStream"
            : null;
    }

    private long TakeId(long wanted)
    {
        if (wanted != 0) return wanted;
        while (_watchers.ContainsKey(_nextId)) _nextId++;
        return _nextId++;
    }

    private async Task CancelAsync(long id, CancellationToken cancellationToken)
    {
        if (!_watchers.Remove(id, out var watcher)) return;
        _hub.Remove(watcher);
        var revision = _hub.TakePending([]).View.Revision;
        await SendAsync(new WatchResponse { Header = _header(revision), WatchId = id, Canceled = true }, cancellationToken);
    }

    private async Task NotifyQuietAsync(long revision, CancellationToken cancellationToken)
    {
        foreach (var watcher in _watchers.Values.Where(w => w.WantsProgress))
        {
            if (!watcher.WasBusy && !watcher.IsInTheFuture(revision))
                await SendAsync(new WatchResponse { Header = _header(revision), WatchId = watcher.Id }, cancellationToken);
            watcher.WasBusy = false;
        }
    }

    private Task SendAsync(WatchResponse response, CancellationToken cancellationToken) =>
        _responses.WriteAsync(response, cancellationToken);
}
