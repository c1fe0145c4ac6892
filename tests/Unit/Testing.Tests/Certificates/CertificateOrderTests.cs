using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Testing.Host.Certificates;
using Tls = MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Testing.Tests.Certificates;

public sealed class CertificateOrderTests
{
    private static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly CertificateSpec Web = new() { DnsNames = ["*.web.svc"] };

    [Theory]
    [InlineData(null, null, null, "EC PRIVATE KEY", 256)]
    [InlineData(null, 2048, null, "RSA PRIVATE KEY", 2048)]
    [InlineData("ECDSA", 384, "PKCS8", "PRIVATE KEY", 384)]
    public void The_key_is_cheap_unless_the_spec_chooses(string? algorithm, int? size, string? encoding, string label, int bits)
    {
        var secret = Issue(Web with { PrivateKey = new() { Algorithm = algorithm, Size = size, Encoding = encoding } });
        using var pair = KeyPair.Read(secret)!;

        Assert.StartsWith($"-----BEGIN {label}-----", KeyPair.TextOf(secret, "tls.key"), StringComparison.Ordinal);
        Assert.Equal(bits, pair.Key.KeySize);
    }

    [Fact]
    public void The_API_server_trusts_a_self_signed_certificate_without_a_subject()
    {
        using var pair = KeyPair.Read(new() { Data = new CertificateOrder(Web).Issue(null, null, TimeProvider.System.GetUtcNow()) })!;

        Assert.True(Tls.TlsTrust.IsIssuedBy(pair.Certificate, [pair.Certificate], Tls.CertificateUsage.Server));
    }

    [Fact]
    public void The_certificate_has_the_names_and_usages()
    {
        var named = Web with { CommonName = "a, b", Subject = new() { Organizations = ["shop"] }, IpAddresses = ["10.0.0.1"] };
        using var pair = KeyPair.Read(Issue(named with { Usages = ["client auth"] }))!;

        Assert.Equal("CN=\"a, b\", O=shop", pair.Certificate.Subject);
        Assert.True(pair.Certificate.MatchesHostname("a.web.svc") && pair.Certificate.MatchesHostname("10.0.0.1"));
        var purposes = pair.Certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().Single().EnhancedKeyUsages;
        Assert.Equal("1.3.6.1.5.5.7.3.2", purposes[0].Value);
    }

    [Theory]
    [InlineData(null, null, null, 60 * 24)]
    [InlineData("10h", "1h", null, 9)]
    [InlineData("10h", null, 50, 5)]
    public void A_certificate_is_up_to_date_until_its_renewal(string? duration, string? before, int? percent, int hours)
    {
        var spec = Web with { Duration = duration, RenewBefore = before, RenewBeforePercentage = percent };
        using var pair = KeyPair.Read(Issue(spec))!;

        Assert.True(new CertificateOrder(spec).IsMetBy(pair.Certificate, Now.AddHours(hours).AddSeconds(-1)));
        Assert.False(new CertificateOrder(spec).IsMetBy(pair.Certificate, Now.AddHours(hours)));
    }

    [Theory]
    [InlineData("Never", true)]
    [InlineData(null, false)]
    public void The_rotation_policy_decides_whether_the_key_stays(string? policy, bool stays)
    {
        var first = Issue(Web);
        using var previous = KeyPair.Read(first);
        var second = Issue(Web with { PrivateKey = new() { RotationPolicy = policy } }, previous);

        Assert.Equal(stays, KeyPair.TextOf(first, "tls.key") == KeyPair.TextOf(second, "tls.key"));
    }

    private static Secret Issue(CertificateSpec spec, KeyPair? previous = null) =>
        new() { Data = new CertificateOrder(spec).Issue(null, previous, Now) };
}
