using System.Buffers;
using System.IO.Pipelines;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Machinery.Limits;

namespace MiniKube.Hosting.Tests;

public sealed class RecordTurnTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    [InlineData(1000)]
    public void Records_are_counted_however_they_are_split(int pieceBytes)
    {
        var counter = new RecordCounter();
        byte[] records = [.. Record(0), .. Record(300), .. Record(1)];
        Assert.Equal(3, records.Chunk(pieceBytes).Sum(piece => counter.Read(new ReadOnlySequence<byte>(piece))));
    }

    [Theory]
    [InlineData(TlsInput.RecordsPerTurn - 1, false)]
    [InlineData(TlsInput.RecordsPerTurn, true)]
    public async Task A_connection_waits_for_a_turn_after_many_records(int records, bool waits)
    {
        using SemaphoreSlim taken = new(0);
        var pipe = new Pipe();
        var input = new TlsInput(new Transport(pipe.Reader, pipe.Writer), new KeyedConcurrency(TlsInput.LargeHandshakes), taken);
        input.End();
        await pipe.Writer.WriteAsync(Enumerable.Repeat(Record(17), records).SelectMany(bytes => bytes).ToArray());
        input.AdvanceTo((await input.ReadAsync()).Buffer.End);
        await pipe.Writer.WriteAsync(Record(1));

        var next = input.ReadAsync().AsTask();

        Assert.Equal(waits, !next.IsCompleted);
        taken.Release();
        Assert.Equal(6, (await next).Buffer.Length);
        Assert.True(await taken.WaitAsync(TimeSpan.Zero));
        input.AdvanceTo((await next).Buffer.Start);
        Assert.True(input.ReadAsync().AsTask().IsCompleted); // the count starts again after a turn
    }

    private static byte[] Record(int length) => [23, 3, 3, (byte)(length >> 8), (byte)length, .. new byte[length]];

    private sealed record Transport(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
