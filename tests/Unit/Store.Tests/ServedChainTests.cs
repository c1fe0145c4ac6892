using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Store.Tests;

/// <summary>When a server reads the machine's certificate authorities. That is decided for a whole process.</summary>
public sealed class ServedChainTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-chain-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    /// <param name="system">The machine's authorities. A server that opens the FIFO never answers.</param>
    [Theory]
    [InlineData("root", "fifo")]
    [InlineData("intermediate", "intermediate.crt")]
    public async Task Only_a_chain_that_reaches_no_known_root_is_completed(string issuer, string system)
    {
        using var root = CertificateAuthority.LoadOrCreate($"{_folder}/root.crt", $"{_folder}/root.key", "root");
        Intermediate(root.Certificate).Save($"{_folder}/intermediate.crt", $"{_folder}/intermediate.key");
        using var signer = CertificateAuthority.Load($"{_folder}/{issuer}.crt", $"{_folder}/{issuer}.key");
        signer.Issue(new() { CommonName = "store", DnsNames = ["store"], Usage = CertificateUsage.Server })
            .Save($"{_folder}/store.crt", $"{_folder}/store.key");
        using var user = root.Issue(new() { CommonName = "user", Usage = CertificateUsage.Client }).ToX509();
        var options = ClientTls.Options(() => [root.Certificate], () => user);
        options.TargetHost = "store";
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        using var store = Start(system, out var port);
        try
        {
            await using var tls = new SslStream(await ConnectAsync(store, port, limit.Token));
            await tls.AuthenticateAsClientAsync(options, limit.Token);
            Assert.Equal($"CN={issuer}", tls.RemoteCertificate!.Issuer);
        }
        finally
        {
            store.Kill();
            await store.WaitForExitAsync();
        }
    }

    private static IssuedCertificate Intermediate(X509Certificate2 root)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=intermediate", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        using var issued = request.Create(root, new DateTimeOffset(root.NotBefore), new DateTimeOffset(root.NotAfter), [1]);
        return new(issued.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    private Process Start(string system, out int port)
    {
        string script;
        using (TcpListener clients = new(IPAddress.Loopback, 0), peers = new(IPAddress.Loopback, 0))
        {
            clients.Start();
            peers.Start();
            port = ((IPEndPoint)clients.LocalEndpoint).Port;
            script = "mkfifo fifo && exec \"$0\" --cert-file=store.crt --key-file=store.key --trusted-ca-file=root.crt "
                + $"--listen-client-urls=https://{clients.LocalEndpoint} --listen-peer-urls=http://{peers.LocalEndpoint} "
                + $"--initial-advertise-peer-urls=http://{peers.LocalEndpoint} >log 2>&1";
        }

        return Process.Start(new ProcessStartInfo("/bin/sh", ["-c", script, Path.Combine(AppContext.BaseDirectory, "mk-store")])
        {
            WorkingDirectory = _folder,
            Environment = { ["SSL_CERT_FILE"] = $"{_folder}/{system}", ["SSL_CERT_DIR"] = "/dev/null" },
        })!;
    }

    private async Task<Stream> ConnectAsync(Process store, int port, CancellationToken cancellationToken)
    {
        while (!store.HasExited)
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                await socket.ConnectAsync(IPAddress.Loopback, port, cancellationToken);
                return new NetworkStream(socket, ownsSocket: true);
            }
            catch (SocketException)
            {
                socket.Dispose();
                await Task.Delay(50, cancellationToken);
            }
        }

        throw new IOException(await File.ReadAllTextAsync($"{_folder}/log", cancellationToken));
    }
}
