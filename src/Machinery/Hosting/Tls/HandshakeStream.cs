using System.Security.Authentication;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Hosting.Tls;

/// <summary>Limits outgoing TLS handshakes, as <see cref="TlsInput"/> limits incoming ones. Concurrency is limited per key, so that
/// handshakes cannot occupy all threads. Large handshakes run one at a time, and very large ones are rejected.</summary>
/// <param name="key">The host or tenant whose turns the handshake uses.</param>
internal sealed class HandshakeStream(Stream inner, string key) : StreamFilter(inner)
{
    /// <summary>Enough for a ServerHello with post-quantum keys, and a chain of three certificates.</summary>
    private const int UsualBytes = 6 * 1024;
    private const int MostBytes = 16 * 1024;

    public static readonly int AtOncePerKey = Math.Max(1, Environment.ProcessorCount / 2);

    private static readonly Limit Size = new("server-handshake-size", MostBytes, "bytes")
    {
        Rule = "What a webhook, an aggregated server, a kubelet or a pod sends in a TLS handshake as a server. Above that, the "
            + "connection is closed.",
        InKubernetes = "Each message of a handshake may have 64 KiB, and the certificates 256 KiB.",
    };

    private static readonly Limit Handshakes = new("server-handshakes-per-host", AtOncePerKey, "handshakes")
    {
        Amount = "one handshake for every two CPUs, but at least one",
        Rule = "The TLS handshakes that a process computes at the same time with one webhook or aggregated server, or with pods and "
            + "kubelets for one user. The others wait.",
        InKubernetes = "No limit.",
    };

    private static readonly Limit LargeHandshakes = new("large-server-handshakes", 1, "handshake")
    {
        Rule = "The TLS handshakes that a process computes at the same time with servers that have sent more than 6 KiB. The others "
            + "wait.",
        InKubernetes = "No limit.",
    };

    // Shared by all components of a process, as its processors are.
    private static readonly KeyedConcurrency KeyTurns = new(Handshakes);
    private static readonly KeyedConcurrency LargeTurns = new(LargeHandshakes);

    private int _received;
    private IDisposable? _keyTurn;
    private IDisposable? _largeTurn;
    private bool _hasEnded;

    /// <summary>From now on, everything is passed on.</summary>
    public void End()
    {
        _hasEnded = true;
        EndTurn();
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _hasEnded ? base.ReadAsync(buffer, cancellationToken) : ReadHandshakeAsync(buffer, cancellationToken);

    protected override void Dispose(bool disposing)
    {
        End();
        base.Dispose(disposing);
    }

    private async ValueTask<int> ReadHandshakeAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        // The turn is for computing: a server that sends nothing must not hold it.
        EndTurn();
        if (_received == MostBytes)
            throw new IOException(Size.Refuse($"tls: the handshake of the server is longer than {MostBytes} bytes"));
        var read = await base.ReadAsync(buffer[..Math.Min(buffer.Length, MostBytes - _received)], cancellationToken).ConfigureAwait(false);
        if (_received == 0) RefuseText(buffer.Span[..read]);
        _received += read;
        if (read == 0) return 0;
        try
        {
            _keyTurn = await KeyTurns.EnterAsync(key, cancellationToken).ConfigureAwait(false);
            if (_received > UsualBytes) _largeTurn = await LargeTurns.EnterAsync("", cancellationToken).ConfigureAwait(false);
            return read;
        }
        finally
        {
            // End can run concurrently. The barrier ensures that either End or this method releases the locks.
            Interlocked.MemoryBarrier();
            if (_hasEnded) EndTurn();
        }
    }

    /// <summary>A TLS record starts with a control character, and so does the reply of a SOCKS proxy.</summary>
    private static void RefuseText(ReadOnlySpan<byte> start)
    {
        if (start.StartsWith("HTTP/"u8)) throw new AuthenticationException("http: server gave HTTP response to HTTPS client");
        if (start is [>= (byte)' ', ..]) throw new AuthenticationException("tls: first record does not look like a TLS handshake");
    }

    private void EndTurn()
    {
        Interlocked.Exchange(ref _largeTurn, null)?.Dispose();
        Interlocked.Exchange(ref _keyTurn, null)?.Dispose();
    }
}
