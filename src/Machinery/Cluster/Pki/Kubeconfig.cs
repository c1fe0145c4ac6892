using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Machinery.Cluster.Pki;

/// <summary>Writes a kubeconfig with one user, who has a client certificate.</summary>
public static partial class Kubeconfig
{
    public static string Text(string server, string authorityPem, string user, IssuedCertificate client) => $"""
        apiVersion: v1
        kind: Config
        clusters:
        - name: mk
          cluster:
            server: {server}
            certificate-authority-data: {Base64(authorityPem)}
        users:
        - name: "{user}"
          user:
            client-certificate-data: {Base64(client.CertificatePem)}
            client-key-data: {Base64(client.PrivateKeyPem)}
        contexts:
        - name: mk
          context:
            cluster: mk
            user: "{user}"
        current-context: mk

        """;

    /// <summary>Gives the elliptic keys of a kubeconfig the label <c>EC PRIVATE KEY</c>. Version 0.1.0 wrote them as PKCS #8.</summary>
    public static string WithEcKeys(string text) => KeyData().Replace(text, data => AsEcKey(data.Value));

    private static string AsEcKey(string base64)
    {
        try
        {
            using var key = ECDsa.Create();
            key.ImportFromPem(Encoding.UTF8.GetString(Convert.FromBase64String(base64)));
            return Base64(key.ExportECPrivateKeyPem() + "\n");
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException or FormatException)
        {
            return base64; // the user has put in another kind of key
        }
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    [GeneratedRegex(@"(?<=\bclient-key-data: )[A-Za-z0-9+/=]+")]
    private static partial Regex KeyData();
}
