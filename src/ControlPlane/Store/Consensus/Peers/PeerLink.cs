using System.Net.Sockets;
using System.Security.Authentication;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Membership;
using MiniKube.Machinery.Hosting.Metrics;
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
    private readonly SnapshotSender _snapshots;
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
        _snapshots = new SnapshotSender(Name, reports, options.Time, log);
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
        DropQueue(); // the core sends nothing more to the member until it learns what became of a queued snapshot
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
        var theirs = ProtocolRange.Of(answer);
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
