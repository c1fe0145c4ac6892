using System.Net;
using System.Net.NetworkInformation;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Machinery.Cluster.Machine;

/// <summary>Decides whether this machine is the member that its state folder describes. Keys prove nothing, because a copy of the disk has
/// them too. The evidence is the member's address, its hardware, and whether it answers elsewhere.</summary>
public static class MachineIdentity
{
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(4), HandshakeLimit = TimeSpan.FromSeconds(15);

    /// <summary>Both serve with the certificate of the node.</summary>
    private static readonly int[] Ports = [MachineSpec.AgentPort, MachinePorts.Kubelet];

    public static bool HasAddress(string address) => FindLink(address) is not null;

    /// <summary>Changes nothing. It uses the network only if the machine lacks its address.</summary>
    public static async Task<Standing> CheckAsync(MachineSpec machine, ClusterPaths paths, CancellationToken cancellationToken)
    {
        var hasAddress = HasAddress(machine.Address);
        var answers = hasAddress ? [] : await Task.WhenAll(Ports.Select(port =>
            AnswersAsync(machine.Name, new(IPAddress.Parse(machine.Address), port), paths, cancellationToken))).ConfigureAwait(false);
        return Decide(hasAddress, HardwareRecord.Matches(machine.Address, paths), answers.Contains(true));
    }

    /// <param name="isSameHardware">Null if that is not known.</param>
    internal static Standing Decide(bool hasAddress, bool? isSameHardware, bool answersElsewhere) =>
        hasAddress ? isSameHardware == false ? Standing.OnOtherHardware : Standing.Member
        : answersElsewhere ? Standing.Copy
        : isSameHardware == true ? Standing.Moved : Standing.Unproven;

    internal static NetworkInterface? FindLink(string address) => Array.Find(NetworkLinks.All(),
        link => link.GetIPProperties().UnicastAddresses.Any(own => own.Address.ToString() == address));

    /// <summary>Whether a server has the certificate of the node. No client certificate is sent, because an old copy's has expired.
    /// </summary>
    internal static async Task<bool> AnswersAsync(string name, IPEndPoint server, ClusterPaths paths, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var socket = new Socket(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        var isVerified = false;
        try
        {
            var trust = PemFiles.LoadBundle(paths.PkiFile("ca.crt"));
            limit.CancelAfter(ConnectLimit);
            await socket.ConnectAsync(server, limit.Token).ConfigureAwait(false);
            limit.CancelAfter(HandshakeLimit);
            var options = ClientTls.Options(() => trust, null);
            var verify = options.RemoteCertificateValidationCallback!;
            options.TargetHost = name;
            options.RemoteCertificateValidationCallback = (tls, peer, chain, errors) => isVerified = verify(tls, peer, chain, errors);
            await using var stream = new SslStream(new NetworkStream(socket));
            await stream.AuthenticateAsClientAsync(options, limit.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is SocketException or IOException or AuthenticationException or CryptographicException
            or UnauthorizedAccessException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
        }

        return isVerified;
    }
}
