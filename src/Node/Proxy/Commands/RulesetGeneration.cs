using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace MiniKube.Node.Proxy.Commands;

/// <summary>Asks the kernel for the number that grows with each change of nftables, by any program, in this network namespace.</summary>
internal static partial class RulesetGeneration
{
    private const int Netlink = 16, RawWithoutInheritance = 0x80003, Netfilter = 12;
    private const int DontWait = 0x40;

    /// <summary>NFT_MSG_GETGEN and NFT_MSG_NEWGEN of the subsystem nftables.</summary>
    private const ushort Question = 0x0a10, Answer = 0x0a0f;

    private const int HeaderBytes = 20, AttributeHeaderBytes = 4;

    /// <summary>Null if the kernel has no nftables.</summary>
    public static uint? Read()
    {
        using var socket = new SafeFileHandle(OpenSocket(Netlink, RawWithoutInheritance, Netfilter), ownsHandle: true);
        Span<byte> message = stackalloc byte[256];
        message.Clear();
        MemoryMarshal.Write(message, HeaderBytes);
        MemoryMarshal.Write(message[4..], Question);
        MemoryMarshal.Write(message[6..], (ushort)1); // NLM_F_REQUEST

        // The kernel answers before the call that sends the question returns.
        if (Send(socket, message, HeaderBytes, 0) != HeaderBytes) return null;
        var length = Receive(socket, message, message.Length, DontWait);
        return length >= HeaderBytes + AttributeHeaderBytes + sizeof(uint) && MemoryMarshal.Read<ushort>(message[4..]) == Answer
            ? BinaryPrimitives.ReadUInt32BigEndian(message[(HeaderBytes + AttributeHeaderBytes)..])
            : null;
    }

    [LibraryImport("libc", EntryPoint = "socket")]
    private static partial int OpenSocket(int family, int type, int protocol);

    [LibraryImport("libc", EntryPoint = "send")]
    private static partial nint Send(SafeFileHandle socket, ReadOnlySpan<byte> bytes, nint length, int flags);

    [LibraryImport("libc", EntryPoint = "recv")]
    private static partial nint Receive(SafeFileHandle socket, Span<byte> bytes, nint length, int flags);
}
