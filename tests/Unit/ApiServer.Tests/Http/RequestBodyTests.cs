using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Http;

public sealed class RequestBodyTests
{
    private readonly RequestShares _shares = new();
    private readonly FakeTimeProvider _time = new();
    private readonly Pipe _sent =
        new(new PipeOptions(readerScheduler: PipeScheduler.Inline, writerScheduler: PipeScheduler.Inline, pauseWriterThreshold: 0,
            useSynchronizationContext: false));

    [Fact]
    public async Task ABodyIsWholeOrNothing()
    {
        Task<byte[]> body = ReadAsync();
        await _sent.Writer.WriteAsync(new byte[] { 1, 2 });
        await _sent.Writer.WriteAsync(new byte[] { 3 });
        Assert.False(body.IsCompleted);

        await _sent.Writer.CompleteAsync();

        Assert.Equal([1, 2, 3], await body);
    }

    [Fact]
    public async Task AClientThatTakesItsRequestBackHasGone()
    {
        Task<byte[]> body = ReadAsync();
        await _sent.Writer.CompleteAsync(new IOException("The client reset the request stream."));

        await Assert.ThrowsAsync<ConnectionAbortedException>(() => body);
    }

    [Fact]
    public async Task ABodyThatStopsComingIsGivenUp()
    {
        await _sent.Writer.WriteAsync(new byte[] { 1 });
        Task<byte[]> body = ReadAsync();

        Assert.Equal(408, await RefusalAsync(body));
    }

    [Fact]
    public async Task ABodyThatTricklesIsGivenUpToo()
    {
        Task<byte[]> body = ReadAsync();
        for (int i = 0; i < 100 && !body.IsCompleted; i++)
        {
            await _sent.Writer.WriteAsync(new byte[1]);
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(408, await RefusalAsync(body));
    }

    [Fact]
    public async Task ALargeBodyHasTheTimeItNeeds()
    {
        Task<byte[]> body = ReadAsync();
        for (int i = 0; i < 40; i++)
        {
            await _sent.Writer.WriteAsync(new byte[ApiLimits.BodyBytesPerSecond]);
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        await _sent.Writer.CompleteAsync();
        Assert.Equal(40 * ApiLimits.BodyBytesPerSecond, (await body).Length);
    }

    [Fact]
    public async Task ALargerBodyThanAllowedIsRefusedWhileItComes()
    {
        Task<byte[]> body = ReadAsync();
        await _sent.Writer.WriteAsync(new byte[ApiLimits.BodyBytes + 1]);

        Assert.Equal(413, (await Assert.ThrowsAsync<StatusException>(() => body)).Code);
    }

    /// <summary>The reader of an HTTP/2 request throws then. In a timer, that would end the process.</summary>
    [Fact]
    public async Task AClientCanDisconnectWhenItsTimeIsUp()
    {
        var reader = new LostReader();
        Task<byte[]> body = ReadAsync(reader);

        _time.Advance(ApiLimits.BodyGrace);

        reader.Pending.SetException(new IOException("The request stream was aborted."));
        await Assert.ThrowsAsync<ConnectionAbortedException>(() => body);
    }

    private async Task<int> RefusalAsync(Task<byte[]> body)
    {
        while (!body.IsCompleted)
        {
            _time.Advance(ApiLimits.BodyGrace);
            await Task.Yield();
        }

        return (await Assert.ThrowsAsync<StatusException>(() => body)).Code;
    }

    private Task<byte[]> ReadAsync(PipeReader? reader = null)
    {
        var http = new DefaultHttpContext();
        http.Features.Set<IRequestBodyPipeFeature>(new SentBody(reader ?? _sent.Reader));
        return RequestBody.ReadAsync(http.Request, _shares.Open(Requests.User("alice")), _time, CancellationToken.None).AsTask();
    }

    private sealed record SentBody(PipeReader Reader) : IRequestBodyPipeFeature;

    private sealed class LostReader : PipeReader
    {
        public TaskCompletionSource<ReadResult> Pending { get; } = new();

        public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) => new(Pending.Task);

        public override void CancelPendingRead() => throw new IOException("The request stream was aborted.");

        public override bool TryRead(out ReadResult result) => throw new NotSupportedException();

        public override void AdvanceTo(SequencePosition consumed) => throw new NotSupportedException();

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => throw new NotSupportedException();

        public override void Complete(Exception? exception = null) => throw new NotSupportedException();
    }
}
