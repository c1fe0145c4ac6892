using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Node.Proxy.PodNetwork;

/// <summary>Does what <c>ethtool -K DEVICE tx off</c> does, on machines without that program. Some kernels and drivers, such as vmxnet3,
/// send wrong checksums in VXLAN packets if they are left to the device, above all for masqueraded connections.</summary>
internal static partial class ChecksumOffload
{
    private const nuint Ethtool = 0x8946;
    private const uint GetTransmitChecksums = 0x16, SetTransmitChecksums = 0x17;

    /// <returns>Null, or why it failed.</returns>
    public static string? Disable(string device, OpenSocket open) => Call(device, SetTransmitChecksums, open).Problem;

    public static bool IsDisabled(string device, OpenSocket open) => Call(device, GetTransmitChecksums, open) is (0, null);

    /// <summary>The request is a <c>struct ifreq</c>: the name, and a pointer to the command and its value.</summary>
    private static unsafe (uint Value, string? Problem) Call(string device, uint command, OpenSocket open)
    {
        const int NameLength = 16, RequestLength = 40;
        using var socket = open(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        var value = stackalloc uint[] { command, 0 };
        Span<byte> request = new byte[RequestLength];
        Encoding.ASCII.GetBytes(device, request[..NameLength]);
        MemoryMarshal.Write(request[NameLength..], (nint)value);
        var problem = Control((int)socket.Handle, Ethtool, request) == 0 ? null : Marshal.GetLastPInvokeErrorMessage();
        return (value[1], problem);
    }

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Control(int socket, nuint operation, Span<byte> request);
}
