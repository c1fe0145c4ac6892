using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MiniKube.Machinery.Hosting.Tls;

/// <summary>Whom a client certificate names. All servers read it here: if two of them disagreed, one could approve an identity that the
/// other takes for a different one.</summary>
public sealed record CertificateSubject(string User, IReadOnlyList<string> Groups)
{
    private const string CommonName = "2.5.4.3";
    private const string Organization = "2.5.4.10";
    private const string UserUid = "1.3.6.1.4.1.57683.2";

    /// <summary>The values of Kubernetes' attribute for a user's UID. A valid subject has at most one, which is not empty.</summary>
    public IReadOnlyList<string> Uids { get; init; } = [];

    /// <summary>Null if it has several common names, or cannot be read.</summary>
    public static CertificateSubject? Of(X509Certificate2 certificate)
    {
        try
        {
            _ = (certificate.NotBefore, certificate.NotAfter); // they are parsed on first use
            var parts = certificate.SubjectName.EnumerateRelativeDistinguishedNames(reversed: false).SelectMany(Attributes)
                .ToLookup(p => p.GetSingleElementType().Value, p => p.GetSingleElementValue() ?? "", StringComparer.Ordinal);
            return parts[CommonName].Count() > 1 ? null : new(parts[CommonName].FirstOrDefault(""), [.. parts[Organization]])
            {
                Uids = [.. parts[UserUid]],
            };
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException or AsnContentException)
        {
            return null;
        }
    }

    /// <summary>Splits a multi-valued RDN, which .NET cannot read. Go uses one for a subject with several organizations.</summary>
    private static IEnumerable<X500RelativeDistinguishedName> Attributes(X500RelativeDistinguishedName part)
    {
        if (!part.HasMultipleElements) return [part];
        var name = new AsnWriter(AsnEncodingRules.DER);
        using (name.PushSequence())
        {
            for (var set = new AsnReader(part.RawData, AsnEncodingRules.DER).ReadSetOf(skipSortOrderValidation: true); set.HasData;)
                using (name.PushSetOf()) name.WriteEncodedValue(set.ReadEncodedValue().Span);
        }

        return new X500DistinguishedName(name.Encode()).EnumerateRelativeDistinguishedNames(reversed: false);
    }
}
