using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Protections.Connections;
using MiniKube.ControlPlane.ApiServer.Tuning;
using MiniKube.Machinery.Api;

namespace MiniKube.ApiServer.Tests.Tuning;

public sealed class GatheredOutputTests
{
    private readonly Connection _connection = new()
    {
        Transport = new DuplexPipe(PipeReader.Create(Stream.Null), PipeWriter.Create(Stream.Null)),
    };

    private readonly SlowStream _tls = new();
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task WhatIsWrittenDuringASendIsSentTogetherBeforeTheConnectionEnds()
    {
        await new GatheredOutput(_time).ServeAsync(_connection, async connection =>
        {
            await connection.Transport.Output.WriteAsync(new byte[] { 1 });
            await _tls.Started.Task;
            await connection.Transport.Output.WriteAsync(new byte[] { 2 });
            await connection.Transport.Output.WriteAsync(new byte[] { 3 });
            _tls.Released.SetResult();
        }, _tls);

        Assert.Equal([[1], [2, 3]], _tls.Writes);
    }

    [Fact]
    public async Task AQuietConnectionTakesALargeBlockOnlyWhenASmallOneIsFull()
    {
        _tls.Released.SetResult();
        await new GatheredOutput(_time).ServeAsync(_connection, connection =>
        {
            PipeWriter output = connection.Transport.Output;
            Assert.Equal(GatheredOutput.SmallBytes, output.GetMemory().Length);
            output.Advance(GatheredOutput.SmallBytes);
            Assert.Equal(GatheredOutput.BufferBytes, output.GetMemory().Length);
            return Task.CompletedTask;
        }, _tls);
    }

    [Fact]
    public async Task TheWriterWaitsForAClientThatDoesNotReadUntilTheConnectionBreaks()
    {
        await new GatheredOutput(_time).ServeAsync(_connection, async connection =>
        {
            ValueTask<FlushResult> flush = connection.Transport.Output.WriteAsync(new byte[GatheredOutput.BufferBytes]);
            await _tls.Started.Task;
            Assert.False(flush.IsCompleted);
            _tls.Released.SetException(new IOException("connection reset"));
            await flush;
        }, _tls);

        Assert.Equal("connection reset", _connection.Reason?.Message);
    }

    [Fact]
    public async Task AConnectionThatHasEndedIsAbortedIfItsClientDoesNotReadTheRest()
    {
        Task serving = new GatheredOutput(_time).ServeAsync(_connection, c => c.Transport.Output.WriteAsync(new byte[1]).AsTask(), _tls);
        Assert.Null(_connection.Reason);

        _time.Advance(ApiLimits.AnswerGrace);

        Assert.NotNull(_connection.Reason);
        _tls.Released.SetResult();
        await serving;
    }

    [Fact]
    public async Task NoRequestStartsWhileTheClientDoesNotRead()
    {
        var socket = new Pipe();
        await socket.Writer.WriteAsync("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8.ToArray());
        var input = new PacedInput(socket.Reader, new ConnectionTurns(() => false));
        input.AdvanceTo((await input.ReadAsync()).Buffer.End);
        _connection.Features.Set(input);
        Task serving = new GatheredOutput(_time).ServeAsync(_connection, c => c.Transport.Output.WriteAsync(new byte[1]).AsTask(), _tls);
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!input.IsHeld) await Task.Delay(1, patience.Token);
        await socket.Writer.WriteAsync(new byte[] { 0, 0, 0, 1, 5, 0, 0, 0, 1 });

        ValueTask<ReadResult> request = input.ReadAsync();

        Assert.False(request.IsCompleted);
        _tls.Released.SetResult();
        Assert.Equal(9, (await request).Buffer.Length);
        await serving;
    }

    private sealed class Connection : DefaultConnectionContext
    {
        public ConnectionAbortedException? Reason { get; private set; }

        public override void Abort(ConnectionAbortedException abortReason) => Reason = abortReason;
    }

    private sealed class SlowStream : MemoryStream
    {
        public TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public List<byte[]> Writes { get; } = [];

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Writes.Add(buffer.ToArray());
            Started.TrySetResult();
            return new ValueTask(Released.Task);
        }
    }
}
