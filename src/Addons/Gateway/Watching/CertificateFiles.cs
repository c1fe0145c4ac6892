using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MiniKube.Addons.Gateway.Passwords;
using MiniKube.Addons.Gateway.Planning;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Addons.Gateway.Watching;

/// <summary>Reads the certificates and passwords in Secrets, and the authorities in ConfigMaps.</summary>
internal static class CertificateFiles
{
    /// <param name="name">For messages.</param>
    public static SecretCertificate Of(Secret secret, string name) => CertificateOf(secret, name) with
    {
        UserFile = UserList.OfFile(secret.Data?.GetValueOrDefault("auth") ?? []),
        UserMap = UserList.OfMap(secret.Data?.AsEnumerable() ?? []),
    };

    /// <param name="name">For messages.</param>
    public static AuthorityBundle Of(ConfigMap map, string name)
    {
        var authorities = new Authorities(map.Data?.GetValueOrDefault("ca.crt") ?? "");
        return authorities.IsEmpty ? new(null, $"{name} must have certificates in ca.crt, as PEM") : new(authorities);
    }

    private static SecretCertificate CertificateOf(Secret secret, string name)
    {
        try
        {
            var leaf = X509Certificate2.CreateFromPem(Text("tls.crt"), Text("tls.key"));
            X509Certificate2Collection chain = [];
            chain.ImportFromPem(Text("tls.crt"));
            chain.RemoveAt(0);

            // Throws here, and not in every plan, if the names are malformed.
            _ = leaf.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(names => names.EnumerateDnsNames()).ToList();
            return new(SslStreamCertificateContext.Create(leaf, chain, offline: true));
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException or NotSupportedException)
        {
            return new(null, $"{name} must have a certificate in tls.crt and its RSA or ECDSA key in tls.key, both as PEM");
        }

        string Text(string key) => Encoding.ASCII.GetString(secret.Data?.GetValueOrDefault(key) ?? []);
    }
}
