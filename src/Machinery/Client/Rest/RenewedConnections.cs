using MiniKube.Machinery.Api.KubeConfigs;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>Connections whose client certificate comes from a file, which may be a kubeconfig. A connection keeps the certificate of its
/// handshake, so new requests get new connections when the file has changed. Requests and watches that are under way end on the old ones,
/// which then close.</summary>
/// <param name="first">Connections with the certificate that was in the file when it had been written at this time. They remain if the file
/// cannot be read again, as a pipe cannot.</param>
internal sealed class RenewedConnections(
    string file, Func<HttpMessageHandler> connect, (HttpMessageHandler Connections, DateTime Written)? first = null) : HttpMessageHandler
{
    private readonly Lock _gate = new();
    private HttpMessageInvoker? _current = first is { } known ? new HttpMessageInvoker(known.Connections) : null;
    private DateTime _written = first?.Written ?? default;

    /// <summary>Returns the time of the link's target, because the links in a Secret volume never change. It does not open the file,
    /// which may be a pipe.</summary>
    public static DateTime LastWriteTime(string path)
    {
        try
        {
            return File.GetLastWriteTimeUtc(File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path);
        }
        catch (IOException)
        {
            return default;
        }
    }

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        Current().SendAsync(request, cancellationToken);

    protected override void Dispose(bool disposing)
    {
        if (disposing) _current?.Dispose();
        base.Dispose(disposing);
    }

    // The old connections are not disposed, because requests may be about to use them. They close when they have been idle for a while.
    private HttpMessageInvoker Current()
    {
        var written = LastWriteTime(file);
        lock (_gate)
        {
            if (_current is not null && written == _written) return _current;
            try
            {
                (_current, _written) = (new HttpMessageInvoker(connect()), written);
            }
            catch (KubeConfigException) when (_current is not null)
            {
                // The new file cannot be read: the last good certificate stays.
            }

            return _current;
        }
    }
}
