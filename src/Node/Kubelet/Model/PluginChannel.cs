using System.Runtime.InteropServices;
using System.Text;
using Grpc.Net.Client;
using MiniKube.Machinery.Grpc.Client;

namespace MiniKube.Node.Kubelet.Model;

/// <summary>A channel to a plugin's socket. A path that fits into a socket address below <c>/var/lib/kubelet</c> can be too long below
/// this node's root folder, which is then named by a file descriptor.</summary>
internal sealed class PluginChannel : IDisposable
{
    private const int MaxPathBytes = 107;
    private readonly SafeHandle? _root;

    /// <exception cref="IOException">The root folder cannot be opened.</exception>
    public PluginChannel(KubeletPaths paths, string socket, ChannelSettings? settings = null)
    {
        if (Encoding.UTF8.GetByteCount(socket) > MaxPathBytes && socket.StartsWith(paths.Root + "/", StringComparison.Ordinal))
        {
            _root = FolderCalls.OpenPath(paths.Root);
            socket = $"/dev/fd/{_root.DangerousGetHandle()}{socket[paths.Root.Length..]}";
        }
        Channel = GrpcChannels.Open("unix://" + socket, settings);
    }

    public GrpcChannel Channel { get; }

    public void Dispose()
    {
        Channel.Dispose();
        _root?.Dispose();
    }
}
