using System.Net.Sockets;
using System.Security.Authentication;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Membership;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Raft;
using MiniKube.Raft.V1;

namespace MiniKube.ControlPlane.Store.Consensus.Peers;

/// <summary>
/// Sends messages to one other member: a queue, and a connection that is reopened when it breaks. The thread that adds messages also sends
/// them if this cannot block; otherwise the link's own thread does. All queued messages are sent as one batch. Snapshots use a separate
/// call (<see cref="SnapshotSender"/>).
/// </summary>
internal sealed partial class PeerLink : IAsyncDisposable
{
    private const int MaxBatchMessages = 128;
    private const int MaxBatchBytes = 1 << 20;
    private const int MaxBytesOnCallerThread = 64 << 10;
    private const int MaxQueued = 4096;
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);
    private readonly LockedQueue<Message> _queue = new();
    private readonly WakeSignal _wake = new();
    private readonly Lock _writing = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _connectNow = new(0, 1);
    private readonly Member _peer;
    private readonly IPeerReports _reports;
    private readonly PeerOptions _options;
    private readonly Func<string, GrpcChannel> _connect;
    private readonly PeerFrame _frame = new();
    private readonly PeerMetrics _metrics;
    private readonly MetricValue _sent;
    private readonly ILogger _log;
    private readonly Task _running;
    private GrpcChannel? _channel;
    private volatile PeerStream? _open;
    private volatile Tuple<PeerStream, Exception>? _failed;
    private int _nextUrl;
    private int _queued;
    private volatile bool _isConnected;
    private string _refusal = "";

    public PeerLink(
        Member peer, IPeerReports reports, PeerOptions options, Func<string, GrpcChannel> connect, PeerMetrics metrics, ILogger log)
    {
        _peer = peer;
        _reports = reports;
        _options = options;
        _connect = connect;
        (_metrics, _sent) = (metrics, metrics.Sent(peer.Id));
        _log = log;
        _running = Task.Run(RunAsync, CancellationToken.None);
    }

    public Member Peer => _peer;

    /// <summary>Whether the connection is open.</summary>
    public bool IsConnected => _isConnected;

    /// <summary>The versions that the member supports; null if it has not connected yet.</summary>
    public ProtocolRange? Protocol { get; private set; }

    /// <summary>Queues a message, or drops it if the queue is full.</summary>
    public void Send(Message message)
    {
        if (Interlocked.Increment(ref _queued) > MaxQueued)
        {
            Interlocked.Decrement(ref _queued);
            Lost(message);
            return;
        }

        _queue.Enqueue(message);
    }

    /// <summary>Sends the queued messages, on this thread if that cannot block.</summary>
    public void Flush()
    {
        if (!_queue.IsEmpty && !TryWriteWithoutBlocking()) _wake.Raise();
    }

    /// <summary>The member has connected to this one: tries to connect to it now instead of waiting.</summary>
    public void ConnectNow(ProtocolRange protocol)
    {
        Protocol = protocol;
        lock (_connectNow)
        {
            if (_connectNow.CurrentCount == 0) _connectNow.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _channel?.Dispose();
        _connectNow.Dispose();
        _stop.Dispose();
    }

    private string Name => _peer.Name.Length > 0 ? _peer.Name : _peer.Id.ToString("x", System.Globalization.CultureInfo.InvariantCulture);

    private async Task RunAsync()
    {
        TimeSpan pause = FirstPause;
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await ExchangeAsync(_stop.Token);
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure) when (
                failure is IOException or SocketException or AuthenticationException or OperationCanceledException
                    or ObjectDisposedException)
            {
                if (_isConnected) ConsensusLog.PeerLost(_log, Name, failure.Message);
                else if (failure is PeerRefusedException) NoteRefusal(failure.Message);
            }

            if (_isConnected) _metrics.Disconnected(_reports.MemberId, _peer.Id);
            pause = _isConnected ? FirstPause : TimeSpan.FromTicks(Math.Min(pause.Ticks * 2, LongestPause.Ticks));
            _isConnected = false;
            DropQueue();
            _channel?.Dispose();
            _channel = null;
            try
            {
                await _connectNow.WaitAsync(pause, _stop.Token);
            }
            catch (OperationCanceledException)
            {
                return;
            }
        }
    }

    private async Task ExchangeAsync(CancellationToken cancellationToken)
    {
        if (_peer.PeerUrls.IsEmpty) return;
        string url = _peer.PeerUrls[_nextUrl++ % _peer.PeerUrls.Length];
        _channel = _connect(url);
        using var broken = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using PeerStream stream = await PeerStream.OpenAsync(
            new Uri(url), _options, new PeerBatch { Hello = OwnHello(), TargetId = _peer.Id }, cancellationToken);
        Accept(stream.Answer);
        _metrics.Connected(_reports.MemberId, _peer.Id);
        _open = stream;
        Task writing = WriteOnThreadAsync(stream, broken);
        try
        {
            await stream.EndAsync(broken.Token);
            throw new IOException("the peer closed the connection");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // Writing failed and reports the reason.
        }
        finally
        {
            _open = null;
            await broken.CancelAsync();
            stream.Dispose();
            await writing;
        }
    }

    /// <exception cref="PeerRefusedException">The members have no protocol version in common.</exception>
    private void Accept(PeerHello answer)
    {
        ProtocolRange theirs = ProtocolRange.Of(answer);
        Protocol = theirs;
        if (_options.Protocol.Refuse(Name, theirs) is { } refusal) throw new PeerRefusedException(refusal);
        _isConnected = true;
        _refusal = "";
        ConsensusLog.PeerConnected(_log, Name, answer.Version, _options.Protocol.Common(theirs)!.Value);
    }

    /// <summary>Logs a reason only once, because connecting is repeated.</summary>
    private void NoteRefusal(string reason)
    {
        if (_refusal == reason) return;
        _refusal = reason;
        ConsensusLog.RefusedByPeer(_log, Name, reason);
    }

    /// <summary>Sends messages until the connection breaks, and then fails with the reason.</summary>
    private Task WriteOnThreadAsync(PeerStream stream, CancellationTokenSource broken)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        void Run()
        {
            Exception? why = null;
            try
            {
                using CancellationTokenRegistration stop = broken.Token.Register(_wake.Raise);
                while (!broken.IsCancellationRequested)
                {
                    lock (_writing)
                        while (TryFill(MaxBatchBytes)) stream.Write(_frame.Finish());
                    if (_failed is { } failed && failed.Item1 == stream) throw new IOException(failed.Item2.Message, failed.Item2);
                    _wake.Wait(Timeout.InfiniteTimeSpan);
                }
            }
            catch (Exception failure) when (failure is IOException or ObjectDisposedException)
            {
                why = broken.IsCancellationRequested ? null : new IOException(failure.Message, failure);
            }

            broken.Cancel();
            if (why is null) ended.TrySetResult();
            else ended.TrySetException(why);
        }

        new Thread(Run) { Name = "peer", IsBackground = true }.Start();
        return ended.Task;
    }

    /// <summary>Sends the queued messages without blocking. Returns false if some are left for the link's thread.</summary>
    private bool TryWriteWithoutBlocking()
    {
        if (_open is not { } stream || !_writing.TryEnter()) return false;
        try
        {
            while (!_queue.IsEmpty && stream.HasRoom && TryFill(MaxBytesOnCallerThread, FitsOnCallerThread)) stream.Write(_frame.Finish());
        }
        catch (Exception failure) when (failure is IOException or ObjectDisposedException or InvalidOperationException)
        {
            _failed = Tuple.Create(stream, failure);
            return false;
        }
        finally
        {
            _writing.Exit();
        }

        return _queue.IsEmpty;
    }

    /// <summary>
    /// Whether a message is small enough to be sent by the calling thread. That thread must never wait for room in the socket: it may be
    /// the one that would be told about it.
    /// </summary>
    private static bool FitsOnCallerThread(Message message)
    {
        long bytes = 0;
        foreach (Entry entry in message.Entries.Span) bytes += entry.Size;
        return message.Type != MessageType.Snapshot && bytes <= MaxBytesOnCallerThread;
    }

    /// <summary>
    /// Moves queued messages into the frame, up to the first that does not fit. Returns false if there are none. Requires
    /// <see cref="_writing"/>.
    /// </summary>
    private bool TryFill(int maxBytes, Func<Message, bool>? fits = null)
    {
        _frame.Clear();
        while (_frame.Count < MaxBatchMessages && _frame.Length < maxBytes && _queue.TryPeek(out Message? next)
            && fits?.Invoke(next) != false && _queue.TryDequeue(out Message? message))
        {
            Interlocked.Decrement(ref _queued);
            if (message.Type == MessageType.Snapshot)
            {
                _ = SnapshotSender.SendAsync(_channel!, message, Name, OwnHello(), _reports, _log, _stop.Token);
                continue;
            }

            Add(message);
        }

        if (_frame.Count > 0) _sent.Add(_frame.Length);
        return _frame.Count > 0;
    }

    /// <summary>Older entries are read from the disk. If this fails, a new connection would not help.</summary>
    private void Add(Message message)
    {
        try
        {
            _frame.Add(message);
        }
        catch (Exception damage) when (damage is IOException or UnauthorizedAccessException)
        {
            _reports.Failed(damage);
        }
    }

    /// <summary>
    /// Discards the messages for a broken connection. Takes the lock, because another thread may still be taking messages for it.
    /// </summary>
    private void DropQueue()
    {
        lock (_writing)
        {
            while (_queue.TryDequeue(out Message? message))
            {
                Interlocked.Decrement(ref _queued);
                Lost(message);
            }
        }

        _reports.Unreachable(_peer.Id);
    }

    private void Lost(Message message)
    {
        if (message.Type == MessageType.Snapshot) _reports.SnapshotSent(_peer.Id, false);
        else if (message.Type == MessageType.Append) _reports.Unreachable(_peer.Id);
    }

    private PeerHello OwnHello()
    {
        var hello = new PeerHello
        {
            ClusterId = _reports.ClusterId,
            MemberId = _reports.MemberId,
            Version = _options.Version,
            LowestProtocol = (uint)_options.Protocol.Lowest,
            HighestProtocol = (uint)_options.Protocol.Highest,
        };
        if (_reports.Members.Find(_reports.MemberId) is { } self) hello.PeerUrls.AddRange(self.PeerUrls);
        return hello;
    }
}
