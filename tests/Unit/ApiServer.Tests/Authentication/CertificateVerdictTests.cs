using System.Security.Cryptography.X509Certificates;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ApiServer.Tests.Authentication;

public sealed class CertificateVerdictTests
{
    [Fact]
    public void A_verdict_is_kept_until_an_authority_expires_or_the_authorities_are_replaced()
    {
        using var authority = CertificateAuthority.Create("ca");
        using var other = CertificateAuthority.Create("other", TimeSpan.FromHours(2));
        using var client = authority.Issue(new CertificateSpec { CommonName = "bob" }).ToX509();
        X509Certificate2Collection trust = [authority.Certificate, other.Certificate];
        var time = new FixedTime(DateTimeOffset.UtcNow);
        var authenticator = new ClientCertificateAuthenticator(() => trust, time);
        var first = authenticator.Authenticate(client).User;

        time.Now += TimeSpan.FromHours(1);
        Assert.Same(first, authenticator.Authenticate(client).User);

        time.Now += TimeSpan.FromHours(2);
        Assert.NotSame(first, authenticator.Authenticate(client).User);
        Assert.Equal("bob", authenticator.Authenticate(client).User?.Name);

        trust = [other.Certificate];
        Assert.NotNull(authenticator.Authenticate(client).Error);
    }
}
