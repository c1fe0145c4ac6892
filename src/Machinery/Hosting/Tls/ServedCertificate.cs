using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Hosting.Tls;

/// <summary>A server's certificate as handshakes take it. The platform builds the chain to present from all authorities the machine knows,
/// which takes a millisecond or two: here once a certificate, not once a handshake.</summary>
/// <param name="clientAuthorities">Their names are sent with the request for a client's certificate, so that it can choose one.</param>
internal sealed class ServedCertificate(Func<X509Certificate2> certificate, Func<X509Certificate2Collection>? clientAuthorities = null)
{
    /// <summary>A handshake has room for 64 KiB of names. If there are too many, none is sent, which permits any certificate.</summary>
    private const int MaxNameBytes = 48 * 1024;

    private readonly Lock _gate = new();
    private X509Certificate2? _certificate;
    private X509Certificate2[] _authorities = [];
    private SslStreamCertificateContext? _context;

    /// <summary>Another one as soon as the certificate or the authorities change.</summary>
    public SslStreamCertificateContext Current
    {
        get
        {
            lock (_gate)
            {
                var now = certificate();
                X509Certificate2[] authorities = [.. clientAuthorities?.Invoke() ?? []];
                if (_context is not null && ReferenceEquals(now, _certificate)
                    && authorities.SequenceEqual<object>(_authorities, ReferenceEqualityComparer.Instance))
                    return _context;
                SystemAuthorities.RequireIfIncomplete([now, .. Intermediates.Of(now)]);
                _context = SslStreamCertificateContext.Create(HandshakeKeys.For(now), [.. Intermediates.Of(now)], offline: true,
                    Named(authorities));
                (_certificate, _authorities) = (now, authorities);
                return _context;
            }
        }
    }

    /// <summary>Only on Linux, because .NET on Windows can name only the authorities of a store of the machine.</summary>
    private static SslCertificateTrust? Named(X509Certificate2[] authorities)
    {
        X509Certificate2[] named = [.. authorities.DistinctBy(a => Convert.ToBase64String(a.SubjectName.RawData))];
        return Platform.UsesLinuxCalls && named.Sum(a => a.SubjectName.RawData.Length + 2) is > 0 and <= MaxNameBytes
            ? SslCertificateTrust.CreateForX509Collection([.. named], sendTrustInHandshake: true)
            : null;
    }
}
