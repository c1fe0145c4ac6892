using System.Globalization;
using System.Net;
using System.Net.Security;
using MiniKube.ControlPlane.ApiServer.Backends.Protections;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.ApiServer.Backends.Kubelets;

/// <summary>Connects to kubelets over HTTPS with this server's client certificate, at the address that each node reports. Since a node may
/// report any address, the server there must have a certificate for the node's name. The duration of streams is not limited.</summary>
public sealed class KubeletClient : IDisposable
{
    private const int DefaultPort = 10250;

    /// <param name="allows">The addresses that connections are allowed to.</param>
    public KubeletClient(IKubeletClientOptions options, TimeProvider time, Func<IPAddress, bool> allows, InputTurns? turns = null) =>
        Invoker = new HttpMessageInvoker(new UnsharedConnections(allows, Tls(options, time), turns));

    /// <summary>Requests must name the node in their Host header, against which the certificate is verified.</summary>
    public HttpMessageInvoker Invoker { get; }

    /// <summary><c>https://IP:PORT</c> of a node's kubelet.</summary>
    /// <exception cref="StatusException">404: there is no such node; 500: the node has no valid address.</exception>
    public static async ValueTask<string> AddressAsync(RequestContext context, string node, CancellationToken cancellationToken)
    {
        StoredObject found = await context.Objects.FindAsync(context.Objects.Resource("", "nodes"), "", node, cancellationToken)
            ?? throw ApiErrors.NotFound(new GroupResource("", "nodes"), node);
        NodeStatus? status = found.As<Node>().Status;
        string? ip = Address(status, "InternalIP") ?? Address(status, "ExternalIP") ?? Address(status, "Hostname");
        if (ip is null)
            throw ApiErrors.InternalError($"no preferred addresses found; known addresses: []");
        int port = status?.DaemonEndpoints?.KubeletEndpoint?.Port is > 0 and var p ? p : DefaultPort;
        if (Uri.CheckHostName(ip) == UriHostNameType.Unknown || port > ushort.MaxValue)
            throw ApiErrors.InternalError($"node \"{node}\" reports an invalid address or port");
        string host = ip.Contains(':', StringComparison.Ordinal) ? $"[{ip}]" : ip;
        return string.Create(CultureInfo.InvariantCulture, $"https://{host}:{port}");
    }

    public void Dispose() => Invoker.Dispose();

    private static string? Address(NodeStatus? status, string type) => status?.Addresses?.FirstOrDefault(a => a.Type == type)?.Address;

    private static SslClientAuthenticationOptions Tls(IKubeletClientOptions options, TimeProvider time)
    {
        ReloadingCertificate? own = options.KubeletClientCertificate.Length == 0
            ? null
            : new(options.KubeletClientCertificate, options.KubeletClientKey, time);
        if (options.KubeletCertificateAuthority.Length > 0)
        {
            var trust = new ReloadingTrust(options.KubeletCertificateAuthority, time);
            return ClientTls.Options(() => trust.Current, own is null ? null : () => own.Current);
        }
        return ClientTls.Unverified(own is null ? null : () => own.Current);
    }
}
