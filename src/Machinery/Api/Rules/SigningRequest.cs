using System.Formats.Asn1;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Org.BouncyCastle.Math.EC.Rfc8032;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>The content of a PKCS #10 request whose signature is valid: whom the certificate is to identify, and where it is to be valid.
/// Users and groups are read exactly as the API server reads them from a certificate.</summary>
public sealed class SigningRequest
{
    private const string Label = "CERTIFICATE REQUEST";

    /// <summary>The search for a PEM block takes quadratic time.</summary>
    private const int MaxBytes = 64 * 1024;
    private const string CommonNameId = "2.5.4.3";
    private const string OrganizationId = "2.5.4.10";
    private const string AlternativeNamesId = "2.5.29.17";
    public const string Ed25519Id = "1.3.101.112";

    private SigningRequest(CertificateRequest request) => (Subject, PublicKey) = (request.SubjectName, request.PublicKey);

    public X500DistinguishedName Subject { get; }

    public PublicKey PublicKey { get; }

    /// <summary>The user.</summary>
    public string CommonName { get; private set; } = "";

    /// <summary>The groups.</summary>
    public List<string> Organizations { get; } = [];

    public List<string> DnsNames { get; } = [];

    public List<string> EmailAddresses { get; } = [];

    public List<IPAddress> IpAddresses { get; } = [];

    public List<string> Uris { get; } = [];

    /// <exception cref="FormatException">It is not a request, or its signature is not valid. The message can be shown to users.</exception>
    public static SigningRequest Parse(ReadOnlySpan<byte> pem)
    {
        if (pem.Length > MaxBytes)
            throw new FormatException($"must not be longer than {MaxBytes} bytes");
        string text = Encoding.ASCII.GetString(pem);
        if (!PemEncoding.TryFind(text, out PemFields fields) || text[fields.Label] != Label)
            throw new FormatException($"PEM block type must be {Label}");
        try
        {
            CertificateRequest request = Load(Convert.FromBase64String(text[fields.Base64Data]));
            var result = new SigningRequest(request);
            result.ReadSubject();
            foreach (X509Extension extension in request.CertificateExtensions.Where(e => e.Oid?.Value == AlternativeNamesId))
                result.ReadAlternativeNames(extension.RawData);
            return result;
        }
        catch (Exception e) when (e is CryptographicException or AsnContentException or ArgumentException or NotSupportedException)
        {
            throw new FormatException($"not a valid certificate request: {e.Message}", e);
        }
    }

    /// <summary>Loads the request and verifies its signature. .NET does not support Ed25519, so that is verified separately.</summary>
    /// <exception cref="CryptographicException">It is malformed, or its signature is invalid.</exception>
    /// <exception cref="AsnContentException">It is malformed.</exception>
    public static CertificateRequest Load(byte[] der)
    {
        AsnReader parts = new AsnReader(der, AsnEncodingRules.DER).ReadSequence();
        ReadOnlyMemory<byte> signed = parts.ReadEncodedValue();
        bool isEd25519 = parts.ReadSequence().ReadObjectIdentifier() == Ed25519Id;
        var options = CertificateRequestLoadOptions.UnsafeLoadCertificateExtensions;
        var request = CertificateRequest.LoadSigningRequest(der, HashAlgorithmName.SHA256,
            isEd25519 ? options | CertificateRequestLoadOptions.SkipSignatureValidation : options, RSASignaturePadding.Pkcs1);
        return !isEd25519 || IsSignedBy(request.PublicKey, signed.Span, parts.ReadBitString(out _))
            ? request
            : throw new CryptographicException("Ed25519 verification failure");
    }

    private static bool IsSignedBy(PublicKey key, ReadOnlySpan<byte> signed, byte[] signature) =>
        key is { Oid.Value: Ed25519Id, EncodedKeyValue.RawData: var point } && point.Length == Ed25519.PublicKeySize
        && signature.Length == Ed25519.SignatureSize && Ed25519.Verify(signature, 0, point, 0, signed.ToArray(), 0, signed.Length);

    // Implementations disagree about parts of a name with several values: some read groups from them that others ignore. Of several
    // common names, some read the first and others the last.
    private void ReadSubject()
    {
        int commonNames = 0;
        foreach (X500RelativeDistinguishedName part in Subject.EnumerateRelativeDistinguishedNames(reversed: false))
        {
            if (part.HasMultipleElements)
                throw new FormatException("multi-valued relative distinguished names are not supported");
            string? value = part.GetSingleElementValue();
            if (part.GetSingleElementType().Value == CommonNameId)
                CommonName = ++commonNames == 1 ? value ?? "" : throw new FormatException("there must not be several common names");
            else if (part.GetSingleElementType().Value == OrganizationId)
                Organizations.Add(value ?? "");
        }
    }

    private void ReadAlternativeNames(byte[] extension)
    {
        AsnReader names = new AsnReader(extension, AsnEncodingRules.DER).ReadSequence();
        while (names.HasData)
        {
            Asn1Tag tag = names.PeekTag();
            switch (tag.TagValue)
            {
                case 1: EmailAddresses.Add(names.ReadCharacterString(UniversalTagNumber.IA5String, tag)); break;
                case 2: DnsNames.Add(names.ReadCharacterString(UniversalTagNumber.IA5String, tag)); break;
                case 6: Uris.Add(names.ReadCharacterString(UniversalTagNumber.IA5String, tag)); break;
                case 7: IpAddresses.Add(new IPAddress(names.ReadOctetString(tag))); break;
                default: throw new FormatException("only DNS, IP, Email and URI subjectAltNames are supported");
            }
        }
    }
}
