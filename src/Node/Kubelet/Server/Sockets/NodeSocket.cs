using System.Net.Sockets;

namespace MiniKube.Node.Kubelet.Server.Sockets;

/// <summary>A Unix socket that listens at a path of any length, and is created again if its file is removed. Not thread-safe.</summary>
internal sealed class NodeSocket(string path, TimeProvider time, ILogger log) : IDisposable
{
    private static readonly TimeSpan CheckEvery = TimeSpan.FromSeconds(10);
    private Inode? _folder;
    private Socket? _listener;

    /// <summary>Replaces an existing file. A failure, for example on a full disk, is logged, and accepting tries again.</summary>
    public void Listen()
    {
        Dispose();
        try
        {
            _folder = Inode.At(Directory.CreateDirectory(Path.GetDirectoryName(path)!).FullName);
            File.Delete(path);
            _listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            // An address has at most 107 bytes.
            _listener.Bind(new UnixDomainSocketEndPoint(Path.Combine(_folder.Path, Path.GetFileName(path))));
            _listener.Listen();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SocketException)
        {
            log.SocketFailed(path, e.Message);
            Dispose();
        }
    }

    public async Task<Socket> AcceptAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            if (_listener is null || !File.Exists(path)) Listen();
            if (_listener is not null && await TryAcceptAsync(_listener, cancellationToken) is { } accepted) return accepted;
            await Task.Delay(TimeSpan.FromSeconds(_listener is null ? 10 : 1), time, cancellationToken);
        }
    }

    /// <summary>The socket removes its file through the folder's descriptor, so it is closed first.</summary>
    public void Dispose()
    {
        _listener?.Dispose();
        _folder?.Dispose();
        (_listener, _folder) = (null, null);
    }

    private async Task<Socket?> TryAcceptAsync(Socket listener, CancellationToken cancellationToken)
    {
        using var removed = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var check = time.CreateTimer(_ => { if (!File.Exists(path)) _ = removed.CancelAsync(); }, null, CheckEvery, CheckEvery);
        try
        {
            return await listener.AcceptAsync(removed.Token);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return null;
        }
    }
}
