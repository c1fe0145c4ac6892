using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Machinery.Cluster.Observation.Machines;

/// <summary>A connection to the agent of a machine. All failures are an <see cref="IOException"/> with a message for users.</summary>
public sealed class AgentClient : IDisposable
{
    private const int MaxText = 200;
    private const int TcpMaxSegment = 2;

    /// <summary>Fits every path, in both directions. The agent must also respond where large packets are lost, to find that out.</summary>
    private const int SegmentSize = 536;

    /// <summary>The kernel accepts a connection however busy the machine is. This allows for one lost packet.</summary>
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan HandshakeLimit = TimeSpan.FromSeconds(10);

    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private SslStream? _tls;

    private AgentClient() => _socket.SetRawSocketOption((int)ProtocolType.Tcp, TcpMaxSegment, BitConverter.GetBytes(SegmentSize));

    /// <summary>The version of the machine's running programs.</summary>
    public string Version { get; private set; } = "";

    /// <summary>By how much the machine's clock is certainly ahead of this one's; negative if it is behind.</summary>
    public TimeSpan ClockOffset { get; private set; }

    /// <param name="kubeconfig">A file with the cluster's authority, and the certificate of an administrator or a node.</param>
    /// <exception cref="IOException">The agent does not respond, refuses this client, or is that of another machine.</exception>
    public static async Task<AgentClient> ConnectAsync(string name, IPEndPoint address, string kubeconfig, TimeProvider time,
        CancellationToken cancellationToken)
    {
        var client = new AgentClient();
        try
        {
            await WithinAsync(ConnectLimit, stop => client._socket.ConnectAsync(address, stop).AsTask(), cancellationToken)
                .ConfigureAwait(false);
            await WithinAsync(HandshakeLimit, stop => client.SecureAsync(address.Address, kubeconfig, stop), cancellationToken)
                .ConfigureAwait(false);
            await client.GreetAsync(name, time, cancellationToken).ConfigureAwait(false);
            return client;
        }
        catch
        {
            client.Dispose();
            throw;
        }
    }

    /// <exception cref="IOException">There is no reply within the limit, or it is an error.</exception>
    public async Task<AgentReply> AskAsync(AgentRequest request, TimeSpan limit, CancellationToken cancellationToken)
    {
        var (channel, reply) = (new AgentChannel(_tls!), new AgentReply());
        await WithinAsync(limit, async stop =>
        {
            await channel.SendAsync(request, stop).ConfigureAwait(false);
            reply = await channel.ReceiveReplyAsync(stop).ConfigureAwait(false);
        }, cancellationToken).ConfigureAwait(false);
        return reply.Error is { } error ? throw new IOException(LongText.Shorten(error, MaxText)) : reply;
    }

    public void Dispose()
    {
        _tls?.Dispose();
        _socket.Dispose();
    }

    private async Task SecureAsync(IPAddress address, string kubeconfig, CancellationToken cancellationToken)
    {
        var config = KubeConfigFile.Load(kubeconfig);
        if (config is not { CertificateAuthority: { } authority, ClientCertificate: { } certificate, ClientKey: { } key })
            throw new IOException($"{kubeconfig} has no certificates");
        var trust = new X509Certificate2Collection();
        trust.ImportFromPem(authority.Read());
        var own = PemFiles.ParseCertificate(certificate.Read(), key.Read());
        var options = ClientTls.Options(() => trust, () => own);
        options.TargetHost = address.ToString();
        _tls = new SslStream(new NetworkStream(_socket));
        try
        {
            await _tls.AuthenticateAsClientAsync(options, cancellationToken).ConfigureAwait(false);
        }
        catch (IOException e)
        {
            throw new IOException(MachineStatus.EndsHandshake, e);
        }
    }

    private async Task GreetAsync(string name, TimeProvider time, CancellationToken cancellationToken)
    {
        var sent = time.GetUtcNow();
        var greeting = (await AskAsync(new AgentRequest(AgentRequest.Hello), HandshakeLimit, cancellationToken).ConfigureAwait(false))
            .Greeting;
        var received = time.GetUtcNow();
        if (greeting?.Name != name) throw new IOException("another machine has this address");
        Version = LongText.Shorten(greeting.Version, MaxText);
        // The other clock was read between these two moments, so a slow reply is not taken for a wrong clock.
        ClockOffset = greeting.Time > received ? greeting.Time - received : greeting.Time < sent ? greeting.Time - sent : TimeSpan.Zero;
    }

    private static async Task WithinAsync(TimeSpan limit, Func<CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(limit);
        try
        {
            await work(deadline.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException($"no response within {limit.TotalSeconds:0}s");
        }
        catch (EndOfStreamException e)
        {
            throw new IOException("the connection was closed", e);
        }
        catch (Exception e) when (e is SocketException or AuthenticationException or CryptographicException or KubeConfigException)
        {
            var cause = e is AuthenticationException ? e.GetBaseException() : e;
            throw new IOException(e is SocketException ? e.Message.ToLowerInvariant() : cause.Message, e);
        }
    }
}
