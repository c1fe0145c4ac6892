using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Hosting.Tests;

/// <summary>Authorities that are not self-signed, such as Pepr's: neither it nor the certificate of its server has a subject.</summary>
public sealed class TrustAnchorTests
{
    private const string Host = "hook.default.svc";

    private static readonly X509Extension IsAuthority = X509BasicConstraintsExtension.CreateForCertificateAuthority();
    private static readonly X509Extension ClientsOnly = new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.2")], false);
    private static readonly X509Extension Unknown = new("1.2.3.4", [5, 0], critical: true);
    private static readonly ECDsa Key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private static readonly X509SignatureGenerator Signer = X509SignatureGenerator.CreateForECDsa(Key);

    [Theory]
    [InlineData("CN=root", "", "")]
    [InlineData("CN=root", "CN=intermediate", "CN=server")]
    [InlineData("CN=same", "CN=same", "CN=same")]
    public void Any_authority_of_the_bundle_is_an_anchor(string root, string authority, string server) =>
        Assert.True(Accepts(Issue(authority, root, [IsAuthority]), Issue(server, authority, [])));

    [Fact]
    public void Signatures_of_RSA_are_verified()
    {
        using RSA key = RSA.Create(2048), other = RSA.Create(2048);
        var signer = X509SignatureGenerator.CreateForRSA(key, RSASignaturePadding.Pkcs1);
        var forger = X509SignatureGenerator.CreateForRSA(other, RSASignaturePadding.Pkcs1);
        var authority = Issue("", "CN=root", [IsAuthority], signer);
        Assert.True(Accepts(authority, Issue("", "", [], signer)));
        Assert.False(Accepts(authority, Issue("", "", [], forger)));
    }

    [Fact]
    public void The_certificate_of_the_server_is_checked()
    {
        var authority = Issue("", "CN=root", [IsAuthority]);
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        Assert.False(Accepts(authority, Issue("", "", [], X509SignatureGenerator.CreateForECDsa(other))));
        Assert.False(Accepts(authority, Issue("", "CN=other", [])));
        Assert.False(Accepts(authority, Issue("", "", [], fromDay: -3)));
        Assert.False(Accepts(authority, Issue("", "", [], fromDay: 1)));
        Assert.False(Accepts(authority, Issue("", "", [ClientsOnly])));
        Assert.False(Accepts(authority, Issue("", "", [Unknown])));
        Assert.False(Accepts(authority, Issue("", "", []), "other.default.svc"));
    }

    [Fact]
    public void The_authority_is_checked()
    {
        var server = Issue("", "", []);
        X509Extension[] restrictions =
            [ClientsOnly, Unknown, new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, true), new("2.5.29.30", [48, 0], false)];
        Assert.All(restrictions, restriction => Assert.False(Accepts(Issue("", "CN=root", [IsAuthority, restriction]), server)));
        Assert.False(Accepts(Issue("", "CN=root", []), server));
        Assert.False(Accepts(Issue("", "CN=root", [IsAuthority], fromDay: -3), server));
    }

    [Fact]
    public void The_common_name_is_not_a_host_name() =>
        Assert.False(Accepts(Issue("CN=root", "CN=root", [IsAuthority]), Issue($"CN={Host}", "CN=root", [], hasName: false)));

    [Fact]
    public void Signatures_that_can_be_forged_are_refused()
    {
        using var small = RSA.Create(512);
        var weak = X509SignatureGenerator.CreateForRSA(small, RSASignaturePadding.Pkcs1);
        var root = Issue("CN=a", "CN=a", [IsAuthority]);
        Assert.True(Accepts(root, Issue("CN=server", "CN=a", [])));
        Assert.False(Accepts(root, Issue("CN=server", "CN=a", [], new Sha1Signer())));
        Assert.False(Accepts(Issue("CN=a", "CN=a", [IsAuthority], weak), Issue("CN=server", "CN=a", [], weak)));
    }

    [Fact]
    public void A_key_usage_does_not_make_an_authority() => Assert.False(Accepts(
        Issue("CN=root", "CN=root", [new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, true)]), Issue("CN=s", "CN=root", [])));

    private static bool Accepts(X509Certificate2 authority, X509Certificate2 server, string host = Host) =>
        ServerVerification.Problem(host, server, null, default, [authority]) is null;

    /// <summary>Valid for two days. An authority gets the key of its signer, and a server a new one.</summary>
    private static X509Certificate2 Issue(string subject, string issuer, X509Extension[] extensions, X509SignatureGenerator? signer = null,
        int fromDay = -1, bool hasName = true)
    {
        signer ??= Signer;
        using var own = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var key = issuer == "CN=root" || extensions.Contains(IsAuthority) ? signer.PublicKey : new PublicKey(own);
        var request = new CertificateRequest(new X500DistinguishedName(subject), key, HashAlgorithmName.SHA256);
        foreach (var extension in extensions) request.CertificateExtensions.Add(extension);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(Host);
        if (hasName) request.CertificateExtensions.Add(names.Build());
        var from = DateTimeOffset.UtcNow.AddDays(fromDay);
        return request.Create(new X500DistinguishedName(issuer), signer, from, from.AddDays(2), [1]);
    }

    private sealed class Sha1Signer : X509SignatureGenerator
    {
        public override byte[] GetSignatureAlgorithmIdentifier(HashAlgorithmName hashAlgorithm) =>
            Convert.FromHexString("300906072A8648CE3D0401");

        public override byte[] SignData(byte[] data, HashAlgorithmName hashAlgorithm) =>
            Key.SignData(data, HashAlgorithmName.SHA1, DSASignatureFormat.Rfc3279DerSequence);

        protected override PublicKey BuildPublicKey() => Signer.PublicKey;
    }
}
