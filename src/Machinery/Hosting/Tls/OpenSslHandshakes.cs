using System.Runtime.InteropServices;

namespace MiniKube.Machinery.Hosting.Tls;

/// <summary>Makes two corrections to all handshakes of the process, for which .NET has no options. Does nothing without OpenSSL 3.
/// </summary>
/// <remarks>
/// <para>Clients do not offer post-handshake authentication (TLS 1.3), as in Go. A server could otherwise ask for the certificate hundreds
/// of times in one record. Each request costs a signature, and the replies pile up until the client writes again.</para>
/// <para>The thread's error queue is cleared whenever a handshake waits for input. OpenSSL builds its own chain from what a peer sends. If
/// a certificate names an authority that was sent with it, but was not signed by it, the failed check stays in the queue, and .NET closes
/// the connection without an error message. Fatal errors are not affected, because they do not wait.</para>
/// </remarks>
internal static unsafe partial class OpenSslHandshakes
{
    private const string Ssl = "libssl.so.3";
    private const string Crypto = "libcrypto.so.3";
    private const int ConnectionClass = 0; // CRYPTO_EX_INDEX_SSL: whoever has an index of this class hears of each new connection
    private const int Starts = 0x10; // SSL_CB_HANDSHAKE_START: nothing has been sent yet
    private const int Leaves = 0x02; // SSL_CB_EXIT: the handshake returns to its caller
    private const int Reading = 3; // SSL_READING: it waits for the peer

    private static readonly Lazy<bool> Installed = new(Install);

    /// <summary>Affects the connections that are made after the first call.</summary>
    public static void Correct() => _ = Installed.Value;

    private static bool Install()
    {
        try
        {
            return OperatingSystem.IsLinux() && NewIndex(ConnectionClass, 0, 0, &Begins, 0, 0) >= 0;
        }
        catch (Exception e) when (e is DllNotFoundException or EntryPointNotFoundException)
        {
            return false;
        }
    }

    [UnmanagedCallersOnly]
    private static void Begins(nint connection, nint value, nint data, int index, long number, nint pointer) =>
        SetInfoCallback(connection, &Steps);

    [UnmanagedCallersOnly]
    private static void Steps(nint connection, int where, int outcome)
    {
        if ((where & Starts) != 0) SetPostHandshakeAuth(connection, 0);
        if ((where & Leaves) != 0 && outcome < 0 && Want(connection) == Reading) ClearErrors();
    }

    [LibraryImport(Crypto, EntryPoint = "CRYPTO_get_ex_new_index")]
    private static partial int NewIndex(int type, long number, nint pointer,
        delegate* unmanaged<nint, nint, nint, int, long, nint, void> begins, nint copy, nint end);

    [LibraryImport(Crypto, EntryPoint = "ERR_clear_error")]
    private static partial void ClearErrors();

    [LibraryImport(Ssl, EntryPoint = "SSL_set_info_callback")]
    private static partial void SetInfoCallback(nint connection, delegate* unmanaged<nint, int, int, void> steps);

    [LibraryImport(Ssl, EntryPoint = "SSL_set_post_handshake_auth")]
    private static partial void SetPostHandshakeAuth(nint connection, int enabled);

    [LibraryImport(Ssl, EntryPoint = "SSL_want")]
    private static partial int Want(nint connection);
}
