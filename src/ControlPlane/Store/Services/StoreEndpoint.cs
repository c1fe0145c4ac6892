using System.Net;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using MiniKube.Machinery.Grpc.Server;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.Store.Services;

/// <summary>Listens on URLs: https with the given certificate, http with HTTP/1.1 and HTTP/2 on the same port.</summary>
internal static class StoreEndpoint
{
    /// <param name="servesGrpc">False for a port without client certificates, which only serves health and metrics.</param>
    public static void Listen(KestrelServerOptions kestrel, string url, StoreTls tls, bool servesGrpc)
    {
        var uri = new Uri(url);
        void Configure(ListenOptions listen)
        {
            listen.Protocols = servesGrpc ? HttpProtocols.Http1AndHttp2 : HttpProtocols.Http1;
            if (uri.Scheme == "https") listen.UseHttps(https => tls.Configure(https));
            else if (servesGrpc) listen.UsePlainHttp1AndHttp2();
        }

        if (uri.Host == "localhost") kestrel.ListenLocalhost(uri.Port, Configure);
        else if (uri.Host is "0.0.0.0" or "[::]") kestrel.ListenAnyIP(uri.Port, Configure);
        else kestrel.Listen(IPAddress.Parse(uri.Host.Trim('[', ']')), uri.Port, Configure);
    }
}

/// <summary>
/// The certificate of the client port and the certificate authority of its clients. Both are reloaded when the files change.
/// </summary>
internal sealed class StoreTls(StoreOptions options)
{
    private readonly ReloadingCertificate? _certificate = options.CertFile.Length > 0
        ? new ReloadingCertificate(options.CertFile, options.KeyFile)
        : null;
    private readonly ReloadingTrust? _trust = options.TrustedCaFile.Length > 0 ? new ReloadingTrust(options.TrustedCaFile) : null;

    public void Configure(Microsoft.AspNetCore.Server.Kestrel.Https.HttpsConnectionAdapterOptions https)
    {
        // As in etcd, an authority alone makes certificates mandatory, even without --client-cert-auth.
        var clients = _trust is null ? ClientCertificates.None : ClientCertificates.Required;
        ServerTls.Configure(https, () => _certificate!.Current, _trust is null ? null : () => _trust.Current, clients);
    }
}
