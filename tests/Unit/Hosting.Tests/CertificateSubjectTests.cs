using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Hosting.Tests;

public sealed class CertificateSubjectTests
{
    [Theory]
    [InlineData("O=dev/O=ops/CN=ann", "ann dev,ops")]
    [InlineData("O=dev+O=ops/CN=ann", "ann dev,ops")]
    [InlineData("CN=bob+O=dev/CN=ann", null)]
    public void All_attributes_of_a_part_count(string subject, string? expected)
    {
        using var key = ECDsa.Create();
        using var certificate = new CertificateRequest(Name(subject), key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));

        Assert.Equal(expected, CertificateSubject.Of(certificate) is var (user, groups) ? $"{user} {string.Join(',', groups)}" : null);
    }

    /// <param name="subject">In the notation of OpenSSL.</param>
    private static X500DistinguishedName Name(string subject)
    {
        var name = new AsnWriter(AsnEncodingRules.DER);
        using (name.PushSequence())
        {
            foreach (var part in subject.Split('/'))
            {
                using var set = name.PushSetOf();
                foreach (var attribute in part.Split('+').Select(a => a.Split('=')))
                {
                    using var pair = name.PushSequence();
                    name.WriteObjectIdentifier(attribute[0] == "CN" ? "2.5.4.3" : "2.5.4.10");
                    name.WriteCharacterString(UniversalTagNumber.UTF8String, attribute[1]);
                }
            }
        }

        return new X500DistinguishedName(name.Encode());
    }
}
