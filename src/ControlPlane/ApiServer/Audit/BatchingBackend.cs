using System.Threading.Channels;

namespace MiniKube.ControlPlane.ApiServer.Audit;

/// <param name="BufferSize">The number of events that can wait.</param>
/// <param name="MaxWait">How long the first event of a batch waits for more.</param>
/// <param name="Backoff">The pause before the second attempt; it grows by half with each further one.</param>
internal sealed record BatchSettings(int BufferSize, int MaxSize, TimeSpan MaxWait, TimeSpan Backoff);

/// <summary>Requests never wait: events are written in batches, in their order, and dropped if the buffer is full.</summary>
internal sealed class BatchingBackend(IAuditSink sink, AuditLosses losses, BatchSettings settings, TimeProvider time) : IAuditBackend
{
    private const long MaxBufferBytes = 64 << 20;
    private const long MaxBatchBytes = 4 << 20;
    private const int Attempts = 5;

    private static readonly TimeSpan FlushTime = TimeSpan.FromSeconds(4);

    private readonly Channel<byte[]> _buffer = Channel.CreateBounded<byte[]>(settings.BufferSize);
    private readonly List<byte[]> _batch = [];
    private long _bufferBytes;
    private long _batchBytes;

    public ValueTask<bool> AddAsync(byte[] line, AuditedRequest request)
    {
        if (Interlocked.Add(ref _bufferBytes, line.Length) > MaxBufferBytes || !_buffer.Writer.TryWrite(line))
        {
            Interlocked.Add(ref _bufferBytes, -line.Length);
            losses.Add(1, "audit buffer queue blocked");
        }
        return new(true);
    }

    /// <summary>When it is cancelled, it tries for a few seconds to write what is left.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await WriteUntilAsync(cancellationToken);
        _buffer.Writer.TryComplete();
        using var timeout = new CancellationTokenSource(FlushTime, time);
        await WriteUntilAsync(timeout.Token);
        if (_batch.Count + _buffer.Reader.Count is > 0 and var left) losses.Add(left, "the server has stopped");
    }

    private async Task WriteUntilAsync(CancellationToken stop)
    {
        try
        {
            await WriteAllAsync(stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The batch is kept.
        }
    }

    private async Task WriteAllAsync(CancellationToken cancellationToken)
    {
        while (_batch.Count > 0 || await _buffer.Reader.WaitToReadAsync(cancellationToken))
        {
            using (var expiry = new CancellationTokenSource(settings.MaxWait, time))
            using (var stop = CancellationTokenSource.CreateLinkedTokenSource(expiry.Token, cancellationToken))
                await FillAsync(stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            await WriteBatchAsync(cancellationToken);
            _batch.Clear();
            _batchBytes = 0;
        }
    }

    private async Task FillAsync(CancellationToken cancellationToken)
    {
        while (_batch.Count < settings.MaxSize && _batchBytes < MaxBatchBytes)
        {
            if (_buffer.Reader.TryRead(out byte[]? line))
            {
                Interlocked.Add(ref _bufferBytes, -line.Length);
                _batch.Add(line);
                _batchBytes += line.Length;
            }
            else if (!await _buffer.Reader.WaitToReadAsync(cancellationToken))
            {
                return;
            }
        }
    }

    private async Task WriteBatchAsync(CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                await sink.WriteAsync(_batch, cancellationToken);
                return;
            }
            catch (IOException e) when (attempt == Attempts)
            {
                losses.Add(_batch.Count, e.Message);
                return;
            }
            catch (IOException)
            {
                await Task.Delay(settings.Backoff * Math.Pow(1.5, attempt - 1), time, cancellationToken);
            }
        }
    }
}
