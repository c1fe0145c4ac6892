using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MiniKube.Testing.Host.Certificates;

/// <summary>The subject and the extensions that a Certificate asks for. Methods throw <see cref="NotReadyException"/>.</summary>
internal static class CertificateContent
{
    public static X500DistinguishedName Subject(CertificateSpec spec)
    {
        var (subject, builder) = (spec.Subject ?? new(), new X500DistinguishedNameBuilder());
        subject.RequireSupported("spec.subject");
        (string Oid, string?[]? Values)[] attributes =
        [
            ("2.5.4.5", [subject.SerialNumber]), ("2.5.4.3", [spec.CommonName]), ("2.5.4.11", subject.OrganizationalUnits),
            ("2.5.4.10", subject.Organizations), ("2.5.4.17", subject.PostalCodes), ("2.5.4.9", subject.StreetAddresses),
            ("2.5.4.7", subject.Localities), ("2.5.4.8", subject.Provinces), ("2.5.4.6", subject.Countries),
        ];
        foreach (var (oid, values) in attributes)
            foreach (var value in (values ?? []).Where(value => !string.IsNullOrEmpty(value))) builder.Add(oid, value!);
        return builder.Build();
    }

    public static IEnumerable<X509Extension> Extensions(CertificateSpec spec, bool hasSubject)
    {
        yield return new X509BasicConstraintsExtension(spec.IsCA, false, 0, critical: true);
        var usages = spec.Usages is { Length: > 0 } given ? given : ["digital signature", "key encipherment"];
        var flags = usages.Aggregate(spec.IsCA ? X509KeyUsageFlags.KeyCertSign : X509KeyUsageFlags.None, (all, one) => all | FlagOf(one));
        if (flags != X509KeyUsageFlags.None) yield return new X509KeyUsageExtension(flags, critical: true);
        OidCollection purposes = [.. usages.Where(usage => FlagOf(usage) == X509KeyUsageFlags.None).Select(PurposeOf)];
        if (purposes.Count > 0) yield return new X509EnhancedKeyUsageExtension(purposes, critical: false);

        if (Array.Exists([spec.DnsNames, spec.IpAddresses, spec.Uris, spec.EmailAddresses], names => names is { Length: > 0 }))
            yield return AlternativeNames(spec).Build(critical: !hasSubject);
        else if (string.IsNullOrEmpty(spec.CommonName))
            throw NotReadyException.Invalid("at least one of commonName, dnsNames, uris, ipAddresses or emailAddresses must be set");
    }

    private static SubjectAlternativeNameBuilder AlternativeNames(CertificateSpec spec)
    {
        var names = new SubjectAlternativeNameBuilder();
        Add("dnsNames", spec.DnsNames, names.AddDnsName);
        Add("emailAddresses", spec.EmailAddresses, names.AddEmailAddress);
        Add("ipAddresses", spec.IpAddresses, address => names.AddIpAddress(IPAddress.Parse(address)));
        Add("uris", spec.Uris, uri => names.AddUri(new Uri(uri)));
        return names;
    }

    private static void Add(string field, string[]? values, Action<string> add)
    {
        foreach (var value in values ?? [])
        {
            try
            {
                add(value);
            }
            catch (Exception e) when (e is FormatException or ArgumentException or CryptographicException)
            {
                throw NotReadyException.Invalid($"spec.{field}: \"{value}\" is not valid", e);
            }
        }
    }

    private static X509KeyUsageFlags FlagOf(string usage) => usage switch
    {
        "signing" or "digital signature" => X509KeyUsageFlags.DigitalSignature,
        "content commitment" => X509KeyUsageFlags.NonRepudiation,
        "key encipherment" => X509KeyUsageFlags.KeyEncipherment,
        "key agreement" => X509KeyUsageFlags.KeyAgreement,
        "data encipherment" => X509KeyUsageFlags.DataEncipherment,
        "cert sign" => X509KeyUsageFlags.KeyCertSign,
        "crl sign" => X509KeyUsageFlags.CrlSign,
        _ => X509KeyUsageFlags.None,
    };

    private static Oid PurposeOf(string usage) => new(usage switch
    {
        "any" => "2.5.29.37.0",
        "server auth" => "1.3.6.1.5.5.7.3.1",
        "client auth" => "1.3.6.1.5.5.7.3.2",
        "code signing" => "1.3.6.1.5.5.7.3.3",
        "email protection" or "s/mime" => "1.3.6.1.5.5.7.3.4",
        "timestamping" => "1.3.6.1.5.5.7.3.8",
        "ocsp signing" => "1.3.6.1.5.5.7.3.9",
        _ => throw NotReadyException.Unsupported($"spec.usages \"{usage}\""),
    });
}
