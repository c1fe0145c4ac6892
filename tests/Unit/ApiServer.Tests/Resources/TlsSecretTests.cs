using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ApiServer.Tests.Resources;

/// <summary>The warning for a key that does not belong to its certificate.</summary>
public sealed class TlsSecretTests
{
    private const string Mismatch = "tls: private key does not match public key";

    [Fact]
    public async Task An_RSA_key_is_compared_in_both_formats()
    {
        using RSA key = RSA.Create(2048), other = RSA.Create(2048);
        string certificate = Sign(new("CN=a", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1));

        Assert.Equal("", await WarningAsync(certificate, key.ExportRSAPrivateKeyPem()));
        Assert.Equal("", await WarningAsync($"{certificate}\n{certificate}", $"{certificate}\n{key.ExportPkcs8PrivateKeyPem()}"));
        Assert.Equal(Mismatch, await WarningAsync(certificate, other.ExportRSAPrivateKeyPem()));
        Assert.Equal(Mismatch, await WarningAsync(certificate, other.ExportPkcs8PrivateKeyPem()));
    }

    [Fact]
    public async Task An_elliptic_key_is_compared_in_both_formats()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256), other = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        string certificate = Sign(new("CN=a", key, HashAlgorithmName.SHA256));

        Assert.Equal("", await WarningAsync(certificate, key.ExportECPrivateKeyPem()));
        Assert.Equal("", await WarningAsync(certificate, key.ExportPkcs8PrivateKeyPem()));
        Assert.Equal(Mismatch, await WarningAsync(certificate, other.ExportECPrivateKeyPem()));
        Assert.Equal(Mismatch, await WarningAsync(certificate, other.ExportPkcs8PrivateKeyPem()));
    }

    [Fact]
    public async Task A_huge_or_truncated_key_is_not_loaded()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        string certificate = Sign(new("CN=a", key, HashAlgorithmName.SHA256));
        var huge = new AsnWriter(AsnEncodingRules.DER);
        using (huge.PushSequence())
        {
            huge.WriteInteger(0);
            huge.WriteInteger(Enumerable.Repeat((byte)0x7F, 500_000).ToArray());
        }

        Assert.Equal("tls: private key type does not match public key type",
            await WarningAsync(certificate, PemEncoding.WriteString("RSA PRIVATE KEY", huge.Encode())));
        byte[] der = key.ExportPkcs8PrivateKey();
        for (int length = 0; length < der.Length; length++)
            Assert.Equal("tls: failed to parse private key",
                await WarningAsync(certificate, PemEncoding.WriteString("PRIVATE KEY", der.AsSpan(0, length))));
    }

    private static string Sign(CertificateRequest request)
    {
        using X509Certificate2 certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));
        return certificate.ExportCertificatePem();
    }

    private static async Task<string> WarningAsync(string certificate, string key)
    {
        RequestContext context = Strategies.Context(Strategies.Named("v1/secrets"));
        Assert.Equal("", await Strategies.CreateErrorsAsync(context, new JsonObject
        {
            ["metadata"] = new JsonObject { ["name"] = "s" },
            ["type"] = "kubernetes.io/tls",
            ["stringData"] = new JsonObject { ["tls.crt"] = certificate, ["tls.key"] = key },
        }));
        return string.Join('\n', context.Warnings);
    }
}
