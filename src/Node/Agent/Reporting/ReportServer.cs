using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Kinds.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Machinery.Portability;

namespace MiniKube.Node.Agent.Reporting;

/// <summary>Tells the cluster's administrators and nodes about this machine, for <c>mk status</c>, <c>mk doctor</c> and the console. While
/// nobody asks, it is only a listening socket: certificates and the spec are read for each connection.</summary>
internal sealed class ReportServer : IDisposable
{
    /// <summary>Beyond this, the oldest connection is closed, so idle ones cannot keep others out.</summary>
    private const int MaxConnections = 64;

    private static readonly TimeSpan HandshakeLimit = TimeSpan.FromSeconds(20);
    private static readonly string[] Administrators = ["system:masters", "kubeadm:cluster-admins"];

    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly ClusterPaths _paths;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly SharedProbe _probe = new();

    /// <exception cref="IOException">The port is taken.</exception>
    public ReportServer(ClusterPaths paths, IPEndPoint address, TimeProvider time, ILogger log)
    {
        (_paths, _time, _log) = (paths, time, log);
        try
        {
            _listener.Bind(address);
            _listener.Listen();
        }
        catch (SocketException e)
        {
            Dispose();
            throw new IOException($"cannot listen on {address}: {e.Message}", e);
        }
    }

    public IPEndPoint Address => (IPEndPoint)_listener.LocalEndPoint!;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        List<(Socket Socket, Task Served)> open = [];
        try
        {
            while (true)
            {
                var socket = await _listener.AcceptAsync(cancellationToken);
                open.RemoveAll(c => c.Served.IsCompleted);
                if (open.Count >= MaxConnections) open[^MaxConnections].Socket.Dispose();
                open.Add((socket, Task.Run(() => ServeAsync(socket, cancellationToken), CancellationToken.None)));
            }
        }
        finally
        {
            foreach (var connection in open) connection.Socket.Dispose();
            await Task.WhenAll(open.Select(c => c.Served));
        }
    }

    public void Dispose()
    {
        _listener.Dispose();
        _probe.Dispose();
    }

    /// <summary>Never throws.</summary>
    private async Task ServeAsync(Socket socket, CancellationToken cancellationToken)
    {
        try
        {
            socket.NoDelay = true;
            await using var tls = new SslStream(new NetworkStream(socket));
            var cluster = new KindTable(MachineKind.Definition).Open(_paths, _time);
            var channel = new AgentChannel(tls);
            var groups = await AuthenticateAsync(tls, cluster.Plan.NodeName(1), cancellationToken);
            var isAdministrator = groups.Any(Administrators.Contains);
            if (isAdministrator || groups.Contains("system:nodes"))
                await new ReportSession(channel, cluster, _probe, isAdministrator, _time).RunAsync(cancellationToken);
            else
                await ReportSession.RefuseAsync(channel, "only administrators and nodes may ask an agent", cancellationToken);
        }
        catch (Exception e) when (e.GetBaseException() is IOException or SocketException or OperationCanceledException
            or ObjectDisposedException || e is IOException or AuthenticationException)
        {
            _log.ReportsEnded(e.Message);
        }
        catch (Exception e)
        {
            _log.ReportFailed(e);
        }
        finally
        {
            socket.Dispose();
        }
    }

    /// <returns>The groups of the client.</returns>
    /// <exception cref="AuthenticationException">It has no certificate of the cluster's authority.</exception>
    private async Task<IReadOnlyList<string>> AuthenticateAsync(SslStream tls, string node, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(HandshakeLimit);
        var own = PemFiles.LoadCertificate(_paths.PkiFile($"kubelet-{node}.crt"), _paths.PkiFile($"kubelet-{node}.key"));
        var trust = PemFiles.LoadBundle(_paths.PkiFile("ca.crt"));
        SystemAuthorities.RequireIfIncomplete([own, .. trust]);
        await tls.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
        {
            ServerCertificateContext = SslStreamCertificateContext.Create(own, trust, offline: true),
            ClientCertificateRequired = true,
            AllowTlsResume = false,
            AllowRenegotiation = false,
            RemoteCertificateValidationCallback = (_, peer, _, _) =>
                peer is X509Certificate2 certificate && TlsTrust.IsIssuedBy(certificate, trust, CertificateUsage.Client),
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                DisableCertificateDownloads = true,
            },
        }, limit.Token);
        return [.. CertificateSubject.Of((X509Certificate2)tls.RemoteCertificate!)?.Groups ?? []];
    }
}
