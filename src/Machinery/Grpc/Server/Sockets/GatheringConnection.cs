using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace MiniKube.Machinery.Grpc.Server.Sockets;

/// <summary>
/// One accepted connection: a pipe and a loop for each direction. It ends when the client closes it, when the server has finished writing,
/// or when either side aborts; <see cref="ConnectionContext.ConnectionClosed"/> is then cancelled.
/// </summary>
internal sealed class GatheringConnection : DefaultConnectionContext, IMemoryPoolFeature
{
    private const int MinReadBytes = 2048;

    /// <summary>Above these limits the writer waits for the reader. They are Kestrel's own.</summary>
    private const int MaxUnreadBytes = 1024 * 1024;
    private const int MaxUnsentBytes = 64 * 1024;

    /// <summary>Output is copied into pieces of this size, which are held only until they are sent.</summary>
    private const int OutputPieceBytes = 64 * 1024;

    /// <summary>A send of this size is usually followed by more and needs no gathering, which would only add a wait for a thread.</summary>
    private const int BulkBytes = 16 * 1024;

    private static long _lastId;

    private readonly Socket _socket;
    private readonly GatheringScheduler _scheduler = new(TimeProvider.System);
    private readonly CancellationTokenSource _closed = new();
    private readonly List<ArraySegment<byte>> _pieces = [];
    private readonly IDuplexPipe _transport;
    private readonly Lock _ending = new();
    private bool _isClosed;
    private Exception? _end;
    private Task _running = Task.CompletedTask;

    private GatheringConnection(Socket socket, MemoryPool<byte> pool)
        : base(Interlocked.Increment(ref _lastId).ToString("x", CultureInfo.InvariantCulture))
    {
        _socket = socket;
        MemoryPool = pool;
        LocalEndPoint = socket.LocalEndPoint;
        RemoteEndPoint = socket.RemoteEndPoint;
        ConnectionClosed = _closed.Token;
        Features.Set<IMemoryPoolFeature>(this);
        var input = new Pipe(
            new PipeOptions(pool, PipeScheduler.Inline, PipeScheduler.Inline, MaxUnreadBytes, MaxUnreadBytes / 2,
                useSynchronizationContext: false));
        var output = new Pipe(
            new PipeOptions(MemoryPool<byte>.Shared, _scheduler, PipeScheduler.Inline, MaxUnsentBytes, MaxUnsentBytes / 2,
                OutputPieceBytes, useSynchronizationContext: false));
        Transport = _transport = new Ends(input.Reader, output.Writer);
        Application = new Ends(output.Reader, input.Writer);
    }

    /// <inheritdoc/>
    public MemoryPool<byte> MemoryPool { get; }

    private PipeWriter Input => Application!.Output;

    private PipeReader Output => Application!.Input;

    /// <summary>Takes ownership of the socket.</summary>
    public static GatheringConnection Start(Socket socket, MemoryPool<byte> pool)
    {
        var connection = new GatheringConnection(socket, pool);
        connection._running = Task.WhenAll(connection.ReceiveAsync(), connection.SendAsync());
        return connection;
    }

    /// <inheritdoc/>
    public override void Abort(ConnectionAbortedException abortReason)
    {
        Close(abortReason);
        Output.CancelPendingRead();
    }

    /// <inheritdoc/>
    public override async ValueTask DisposeAsync()
    {
        await _transport.Input.CompleteAsync().ConfigureAwait(false);
        await _transport.Output.CompleteAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _closed.Dispose();
    }

    private async Task ReceiveAsync()
    {
        Exception? failure = null;
        try
        {
            while (true)
            {
                // A waiting connection holds no memory.
                await _socket.ReceiveAsync(Memory<byte>.Empty, SocketFlags.None, CancellationToken.None).ConfigureAwait(false);
                int received = await _socket.ReceiveAsync(Input.GetMemory(MinReadBytes), SocketFlags.None, CancellationToken.None)
                    .ConfigureAwait(false);
                if (received == 0) break;
                Input.Advance(received);
                FlushResult flushed = await Input.FlushAsync(CancellationToken.None).ConfigureAwait(false);
                if (flushed.IsCompleted || flushed.IsCanceled) break;
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            failure = Failure(e);
        }

        await Input.CompleteAsync(_end ?? failure).ConfigureAwait(false);
        await _closed.CancelAsync().ConfigureAwait(false); // on another thread, because the callbacks may do anything
    }

    private async Task SendAsync()
    {
        Exception? failure = null;
        try
        {
            while (true)
            {
                ReadResult result = await Output.ReadAsync(CancellationToken.None).ConfigureAwait(false);
                if (result.IsCanceled) break;
                if (!result.Buffer.IsEmpty) await SendAsync(result.Buffer).ConfigureAwait(false);
                Output.AdvanceTo(result.Buffer.End);
                if (result.IsCompleted) break;
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            failure = Failure(e);
        }

        Close(failure ?? new ConnectionAbortedException("The server has ended the connection."));

        // Without an exception: Kestrel would log a client that has gone as a failure of its own.
        await Output.CompleteAsync().ConfigureAwait(false);
        Input.CancelPendingFlush();
    }

    private async ValueTask SendAsync(ReadOnlySequence<byte> bytes)
    {
        if (bytes.IsSingleSegment)
        {
            await _socket.SendAsync(bytes.First, SocketFlags.None, CancellationToken.None).ConfigureAwait(false);
        }
        else
        {
            _pieces.Clear();
            foreach (ReadOnlyMemory<byte> piece in bytes)
            {
                if (MemoryMarshal.TryGetArray(piece, out ArraySegment<byte> array) && array.Count > 0) _pieces.Add(array);
            }

            await _socket.SendAsync(_pieces, SocketFlags.None).ConfigureAwait(false);
        }

        if (bytes.Length < BulkBytes) _scheduler.Sent();
    }

    private void Close(Exception? reason)
    {
        lock (_ending)
        {
            if (_isClosed) return;
            _isClosed = true;
            _end = reason;
        }

        try
        {
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException)
        {
            // Already closed.
        }

        _socket.Dispose();
    }

    private static Exception Failure(Exception e) =>
        e is SocketException { SocketErrorCode: SocketError.ConnectionReset or SocketError.Shutdown or SocketError.ConnectionAborted }
            ? new ConnectionResetException(e.Message, e)
            : new ConnectionAbortedException(e.Message, e);

    private sealed record Ends(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
