using System.Net;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>Sends one request with a body over HTTP/1.1. The client of .NET returns no response until it has sent the whole body, but a
/// backend may answer earlier, and stop reading. <see cref="BackendConnection"/> then hands its input to this class, where a second client
/// parses the response while the first goes on sending.</summary>
/// <param name="current">Tells the connection which upload writes to it.</param>
internal sealed class Upload(HttpMessageInvoker client, AsyncLocal<Upload?> current) : HttpMessageHandler, IAsyncDisposable
{
    private readonly TaskCompletionSource<Stream> _earlyResponse = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _bodyEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _responseRead = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stop = new();
    private CancellationTokenRegistration _link;
    private Task _sending = Task.CompletedTask;

    public bool ExpectsContinue { get; private set; }

    /// <summary>Completes when the body has been sent, or given up.</summary>
    public Task BodyEnded => _bodyEnded.Task;

    /// <summary>Completes when the early response needs the connection no longer.</summary>
    public Task ResponseRead => _responseRead.Task;

    /// <param name="start">What has been read of the response.</param>
    public void TakeResponse(byte[] start, Stream rest) => _earlyResponse.TrySetResult(new ResponseStream(start, rest, _responseRead));

    /// <summary>Afterwards, nothing reads the body of the request.</summary>
    public async ValueTask DisposeAsync()
    {
        _responseRead.TrySetResult();
        if (_bodyEnded.TrySetResult()) await _stop.CancelAsync();
        await _sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _link.DisposeAsync();
        _stop.Dispose();
        Dispose();
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        (current.Value, ExpectsContinue) = (this, request.Headers.ExpectContinue == true);
        request.Content = new Body(request.Content!, _bodyEnded);
        _link = cancellationToken.Register(_stop.Cancel);
        var sending = client.SendAsync(request, _stop.Token);
        _sending = sending;
        if (await Task.WhenAny(sending, _earlyResponse.Task) == sending) return await sending;

        var response = await BackendClients.ParseAsync(await _earlyResponse.Task, request.Method, cancellationToken);
        if (!response.IsSuccessStatusCode) _sending = Task.WhenAll(sending, StopAfterResponseAsync());
        return response;
    }

    private async Task StopAfterResponseAsync()
    {
        await ResponseRead;
        await _stop.CancelAsync();
    }

    private sealed class Body : HttpContent
    {
        private readonly HttpContent _inner;
        private readonly TaskCompletionSource _ended;

        public Body(HttpContent inner, TaskCompletionSource ended)
        {
            (_inner, _ended) = (inner, ended);
            foreach (var (name, values) in inner.Headers.NonValidated) Headers.TryAddWithoutValidation(name, values);
        }

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            try
            {
                cancellationToken.ThrowIfCancellationRequested();
                await _inner.CopyToAsync(new UnbufferedStream(stream), context, cancellationToken);
            }
            finally
            {
                _ended.TrySetResult();
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }

    /// <summary>The client would hold small parts of a body back, although their sender may wait for an answer to them.</summary>
    private sealed class UnbufferedStream(Stream inner) : StreamFilter(inner)
    {
        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await base.WriteAsync(buffer, cancellationToken);
            await FlushAsync(cancellationToken);
        }
    }

    /// <summary>Discards what is written to it, and leaves the connection open.</summary>
    private sealed class ResponseStream(ReadOnlyMemory<byte> start, Stream rest, TaskCompletionSource closed) : StreamFilter(Null)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            start.IsEmpty ? rest.ReadAsync(buffer, cancellationToken) : new(BackendConnection.Move(ref start, buffer));

        protected override void Dispose(bool disposing)
        {
            closed.TrySetResult();
            base.Dispose(disposing);
        }
    }
}
