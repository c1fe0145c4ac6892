using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Connections;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Hosting.Tls;

/// <summary>Wraps the encrypted input of a connection to limit the CPU time spent on TLS for each client.</summary>
/// <remarks>
/// <para>The platform verifies every certificate of a chain before the client is known, which takes up to 15 ms for each kilobyte. So large
/// handshakes take turns, and very large ones are refused.</para>
/// <para>After the handshake, a connection takes a turn after many records. Tiny or empty records are handled inside a read, and could
/// otherwise fill the thread pool.</para>
/// </remarks>
/// <param name="turn">For large handshakes. Shared by the connections of a port.</param>
/// <param name="recordTurn">For records. Shared by the connections of a port.</param>
internal sealed class TlsInput(IDuplexPipe transport, KeyedConcurrency turn, SemaphoreSlim recordTurn) : PipeReader, IDuplexPipe
{
    public const int RecordsPerTurn = 256;

    /// <summary>Enough for a ClientHello with post-quantum keys, and one certificate.</summary>
    private const int UsualBytes = 4 * 1024;
    private const int MostBytes = 12 * 1024;

    public static readonly Limit LargeHandshakes = new("large-client-handshakes", 1, "handshake")
    {
        Rule = "The TLS handshakes that a port computes at the same time with clients that have sent more than 4 KiB. The others "
            + "wait. The store is exempt.",
        InKubernetes = "No limit.",
    };

    private static readonly Limit Size = new("client-handshake-size", MostBytes, "bytes")
    {
        Rule = "What a client sends in a TLS handshake, except to the store. Above that, the connection is closed.",
        InKubernetes = "Each message of a handshake may have 64 KiB, and the certificates 256 KiB.",
    };

    private static readonly Limit Records = new("tls-records-per-turn", RecordsPerTurn, "records")
    {
        Rule = "The TLS records that a client's connection sends, plus those of one read, before it waits for its turn among the "
            + "other connections of the port.",
        InKubernetes = "No limit.",
    };

    private readonly PipeReader _input = transport.Input;
    private readonly RecordCounter _counter = new();
    private ReadOnlySequence<byte> _buffer;
    private int _records;
    private long _left = MostBytes;
    private IDisposable? _turn;
    private bool _hasEnded;

    public PipeReader Input => this;

    public PipeWriter Output => transport.Output;

    /// <summary>Serves a connection. <paramref name="next"/> does the handshake, and then calls <see cref="End"/>.</summary>
    public static async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next, KeyedConcurrency turn,
        SemaphoreSlim recordTurn)
    {
        var (transport, input) = (connection.Transport, new TlsInput(connection.Transport, turn, recordTurn));
        connection.Transport = input;
        connection.Features.Set(input);
        try
        {
            await next(connection).ConfigureAwait(false);
        }
        finally
        {
            input.End();
            connection.Transport = transport;
        }
    }

    /// <summary>Removes the size limit when the handshake is complete.</summary>
    public void End()
    {
        EndTurn();
        _hasEnded = true;
    }

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
        _hasEnded ? ReadRecordsAsync(cancellationToken) : ReadHandshakeAsync(cancellationToken);

    public override bool TryRead(out ReadResult result)
    {
        result = default;
        return false; // only ReadAsync can wait for a turn
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        var bytes = _buffer.Slice(0, consumed);
        _left -= bytes.Length;
        _records += _counter.Read(bytes);
        _input.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => _input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => _input.Complete(exception);

    private async ValueTask<ReadResult> ReadHandshakeAsync(CancellationToken cancellationToken)
    {
        // The turn is for computing: a client that sends nothing must not hold it.
        EndTurn();
        if (_left == 0) throw new IOException(Size.Refuse($"the handshake is longer than {MostBytes} bytes"));
        var read = await _input.ReadAsync(cancellationToken).ConfigureAwait(false);
        _buffer = read.Buffer.Slice(0, Math.Min(_left, read.Buffer.Length));
        if (MostBytes - _left + _buffer.Length > UsualBytes)
            _turn = await turn.EnterAsync("", cancellationToken).ConfigureAwait(false);
        return new ReadResult(_buffer, read.IsCanceled, read.IsCompleted && _buffer.Length == read.Buffer.Length);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ReadResult> ReadRecordsAsync(CancellationToken cancellationToken)
    {
        if (_records >= RecordsPerTurn)
        {
            if (recordTurn.CurrentCount == 0) Records.Touched();
            await recordTurn.TakeTurnAsync(cancellationToken).ConfigureAwait(false);
            _records = 0;
        }

        var read = await _input.ReadAsync(cancellationToken).ConfigureAwait(false);
        _buffer = read.Buffer;
        return read;
    }

    private void EndTurn()
    {
        _turn?.Dispose();
        _turn = null;
    }
}
