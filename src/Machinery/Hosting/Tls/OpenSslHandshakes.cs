using System.Runtime.InteropServices;
using MiniKube.Machinery.Limits;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Hosting.Tls;

/// <summary>Applies settings that .NET does not expose to all TLS connections of the process. Has no effect without OpenSSL 3.
/// </summary>
/// <remarks>
/// <para>Clients do not offer post-handshake authentication (TLS 1.3), as in Go. A server could otherwise ask for the certificate hundreds
/// of times in one record. Each request costs a signature, and the replies pile up until the client writes again.</para>
/// <para>Peers cannot compress their certificates, as in Go. OpenSSL 3.2 allows that, and the limits on handshakes count the bytes that
/// are sent.</para>
/// <para>A connection ends after too many messages that carry no data: key updates, session tickets and warnings. A peer could otherwise
/// keep a thread busy with them, because they are handled inside a read.</para>
/// <para>The thread's error queue is cleared whenever a handshake waits for input. OpenSSL builds its own chain from what a peer sends. If
/// a certificate names an authority that was sent with it, but was not signed by it, the failed check stays in the queue, and .NET closes
/// the connection without an error message. Fatal errors are not affected, because they do not wait.</para>
/// <para>A connection that waits gives up its two buffers for records, which take 33 KiB.</para>
/// </remarks>
internal static unsafe partial class OpenSslHandshakes
{
    private const string Ssl = "libssl.so.3";
    private const string Crypto = "libcrypto.so.3";
    private const int ConnectionClass = 0; // CRYPTO_EX_INDEX_SSL: whoever has an index of this class hears of each new connection
    private const int Starts = 0x10; // SSL_CB_HANDSHAKE_START: nothing has been sent yet
    private const int Leaves = 0x02; // SSL_CB_EXIT: the handshake returns to its caller
    private const int AdvancesOrAlerts = 0x01 | 0x4000; // SSL_CB_LOOP and SSL_CB_ALERT
    private const int InputEnded = 2; // SSL_RECEIVED_SHUTDOWN: reads fail from now on
    private const int Reading = 3; // SSL_READING: it waits for the peer
    private const int AddMode = 33, ReleaseBuffers = 0x10; // SSL_CTRL_MODE and SSL_MODE_RELEASE_BUFFERS
    private const ulong NoCompressedCertificates = 1UL << 33; // SSL_OP_NO_RX_CERTIFICATE_COMPRESSION; older versions ignore it

    /// <summary>A handshake takes about 20 steps, and each key update takes three.</summary>
    private const int MostSteps = 128;

    private static readonly Limit Messages = new("tls-messages-without-data", MostSteps, "steps")
    {
        Amount = "about 35 key updates, or 100 warnings",
        Rule = "The TLS key updates, session tickets and warnings on one connection of a process that serves TLS, with OpenSSL 3. "
            + "Above that, the connection is closed.",
        InKubernetes = "Only consecutive ones are counted.",
    };

    /// <summary>The index at which OpenSSL stores the step count of a connection.</summary>
    private static readonly Lazy<int> Index = new(Install);

    /// <summary>Affects the connections that are made after the first call.</summary>
    public static void Configure() => _ = Index.Value;

    private static int Install()
    {
        try
        {
            return Platform.UsesLinuxCalls ? NewIndex(ConnectionClass, 0, 0, &Begins, 0, 0) : -1;
        }
        catch (Exception e) when (e is DllNotFoundException or EntryPointNotFoundException)
        {
            return -1;
        }
    }

    [UnmanagedCallersOnly]
    private static void Begins(nint connection, nint value, nint data, int index, long number, nint pointer) =>
        SetInfoCallback(connection, &Steps);

    [UnmanagedCallersOnly]
    private static void Steps(nint connection, int where, int outcome)
    {
        if ((where & Starts) != 0)
        {
            SetPostHandshakeAuth(connection, 0);
            SetOptions(connection, NoCompressedCertificates);
            Control(connection, AddMode, ReleaseBuffers, 0);
        }

        if ((where & Leaves) != 0 && outcome < 0 && Want(connection) == Reading) ClearErrors();
        if ((where & AdvancesOrAlerts) == 0) return;
        var steps = GetData(connection, Index.Value) + 1;
        if (steps == MostSteps + 1) Messages.Reached();
        if (SetData(connection, Index.Value, steps) == 0 || steps > MostSteps) SetShutdown(connection, InputEnded);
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

    [LibraryImport(Ssl, EntryPoint = "SSL_set_options")]
    private static partial ulong SetOptions(nint connection, ulong options);

    [LibraryImport(Ssl, EntryPoint = "SSL_ctrl")]
    private static partial long Control(nint connection, int command, long number, nint pointer);

    [LibraryImport(Ssl, EntryPoint = "SSL_get_ex_data")]
    private static partial nint GetData(nint connection, int index);

    [LibraryImport(Ssl, EntryPoint = "SSL_set_ex_data")]
    private static partial int SetData(nint connection, int index, nint value);

    [LibraryImport(Ssl, EntryPoint = "SSL_set_shutdown")]
    private static partial void SetShutdown(nint connection, int mode);

    [LibraryImport(Ssl, EntryPoint = "SSL_want")]
    private static partial int Want(nint connection);
}
