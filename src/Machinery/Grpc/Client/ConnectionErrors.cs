using System.Security.Authentication;

namespace MiniKube.Machinery.Grpc.Client;

/// <summary>
/// Reports a connection that timed out, failed its TLS handshake or was closed by a server that shuts down as an input/output error, also
/// while a response is being read. The client turns that into UNAVAILABLE, because another server may answer; it would make CANCELLED of the
/// first and INTERNAL of the others.
/// </summary>
internal sealed class ConnectionErrors(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    private const long NoError = 0;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            var response = await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
            var sent = response.Content;
            response.Content = new StreamContent(new ResponseStream(await sent.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false)));
            foreach (var (name, values) in sent.Headers.NonValidated) response.Content.Headers.TryAddWithoutValidation(name, values);
            return response;
        }
        catch (Exception e) when (e.InnerException is TimeoutException or AuthenticationException || IsShutdown(e) || HasNoConnection(e))
        {
            throw Unavailable(e.InnerException is AuthenticationException ? e.GetBaseException() : e.InnerException ?? e);
        }
    }

    private static bool IsShutdown(Exception? e) =>
        e is HttpProtocolException { ErrorCode: NoError } || (e is not null && IsShutdown(e.InnerException));

    /// <summary>The server closed the new connection before the request got a stream on it.</summary>
    private static bool HasNoConnection(Exception e) => e is HttpRequestException { InnerException: null };

    private static IOException Unavailable(Exception cause) => new($"connection error: {cause.Message}");

    private sealed class ResponseStream(Stream inner) : Stream
    {
        public override bool CanRead => true;

        public override bool CanSeek => false;

        public override bool CanWrite => false;

        public override long Length => throw new NotSupportedException();

        public override long Position
        {
            get => throw new NotSupportedException();
            set => throw new NotSupportedException();
        }

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            try
            {
                return await inner.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (IsShutdown(e))
            {
                throw Unavailable(e);
            }
        }

        public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
            ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

        public override int Read(byte[] buffer, int offset, int count) => inner.Read(buffer, offset, count);

        public override void Flush()
        {
        }

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
            if (disposing) inner.Dispose();
            base.Dispose(disposing);
        }
    }
}
