using System.Formats.Asn1;
using System.Text;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

/// <summary>Compares a certificate with the public key that is stored in a private key. The key is only parsed, in linear time: to load
/// a large one can take minutes. So only the type is compared for a key without its public part, which is usual for Ed25519.</summary>
internal static class TlsKeyPair
{
    private static readonly Asn1Tag First = new(TagClass.ContextSpecific, 0, isConstructed: true);
    private static readonly Asn1Tag Second = new(TagClass.ContextSpecific, 1, isConstructed: true);

    private enum Algorithm
    {
        Unknown,
        Rsa,
        Ecdsa,
        Ed25519,
    }

    private static ReadOnlySpan<byte> CertificateLabel => "BEGIN CERTIFICATE-----"u8;

    private static ReadOnlySpan<byte> KeyLabel => "PRIVATE KEY-----"u8;

    /// <returns>Why the two cannot be used together, in Go's words and without any of their content; null if they can.</returns>
    public static string? Problem(ReadOnlySpan<byte> certificate, ReadOnlySpan<byte> key) => (Labels(certificate), Labels(key)) switch
    {
        ({ Any: false }, _) => "tls: failed to find any PEM data in certificate input",
        ({ Certificate: false, Key: true }, _) =>
            "tls: failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs may have been switched",
        ({ Certificate: false }, _) => "tls: failed to find \"CERTIFICATE\" PEM block in certificate input",
        (_, { Any: false }) => "tls: failed to find any PEM data in key input",
        (_, { Certificate: true, Key: false }) => "tls: found a certificate rather than a key in the PEM for the private key",
        (_, { Key: false }) => "tls: failed to find PEM block with type ending in \"PRIVATE KEY\" in key input",
        _ => Compare(Read(certificate, CertificateLabel, OfCertificate), Read(key, KeyLabel, OfPrivateKey)),
    };

    private static (bool Any, bool Certificate, bool Key) Labels(ReadOnlySpan<byte> text) =>
        (text.IndexOf("-----BEGIN "u8) >= 0, text.IndexOf(CertificateLabel) >= 0, text.IndexOf(KeyLabel) >= 0);

    private static string? Compare(PublicPart? certificate, PublicPart? key) => (certificate, key) switch
    {
        (null, _) => "x509: malformed certificate",
        (_, null or { Algorithm: Algorithm.Unknown }) => "tls: failed to parse private key",
        ({ Algorithm: Algorithm.Unknown }, _) => "tls: unknown public key algorithm",
        _ when certificate.Algorithm != key.Algorithm => "tls: private key type does not match public key type",
        ({ Value: { } a }, { Value: { } b }) when !a.AsSpan().SequenceEqual(b) => "tls: private key does not match public key",
        _ => null,
    };

    /// <summary>Reads the first block with the label. Null if it is malformed.</summary>
    private static PublicPart? Read(ReadOnlySpan<byte> pem, ReadOnlySpan<byte> label, Func<AsnReader, PublicPart> read)
    {
        ReadOnlySpan<byte> rest = pem[(pem.IndexOf(label) + label.Length)..];
        string text = Encoding.ASCII.GetString(rest[..Math.Max(0, rest.IndexOf("-----END "u8))]);
        try
        {
            return read(Sequence(Convert.FromBase64String(text)));
        }
        catch (Exception e) when (e is FormatException or AsnContentException)
        {
            return null;
        }
    }

    private static AsnReader Sequence(byte[] der) => new AsnReader(der, AsnEncodingRules.DER).ReadSequence();

    private static PublicPart OfCertificate(AsnReader certificate)
    {
        AsnReader body = certificate.ReadSequence();
        // Skip the optional version, the serial number, the signature algorithm, the issuer, the validity and the subject.
        for (int left = body.PeekTag() == First ? 6 : 5; left > 0; left--)
            body.ReadEncodedValue();
        AsnReader info = body.ReadSequence();
        Algorithm algorithm = ReadAlgorithm(info);
        byte[] key = info.ReadBitString(out _);
        return new(algorithm, algorithm == Algorithm.Rsa ? Sequence(key).ReadIntegerBytes().ToArray() : key);
    }

    /// <summary>The member after the version tells the formats apart: PKCS #8, PKCS #1 or SEC 1.</summary>
    private static PublicPart OfPrivateKey(AsnReader key)
    {
        key.ReadIntegerBytes();
        if (key.PeekTag() != Asn1Tag.Sequence)
            return key.PeekTag() == Asn1Tag.Integer ? OfRsa(key) : OfEcdsa(key);
        Algorithm algorithm = ReadAlgorithm(key);
        if (algorithm is not (Algorithm.Rsa or Algorithm.Ecdsa))
            return new(algorithm, null);
        AsnReader inner = Sequence(key.ReadOctetString());
        inner.ReadIntegerBytes();
        return algorithm == Algorithm.Rsa ? OfRsa(inner) : OfEcdsa(inner);
    }

    private static PublicPart OfRsa(AsnReader key) => new(Algorithm.Rsa, key.ReadIntegerBytes().ToArray());

    /// <summary>The curve and the point are optional. A certificate has the uncompressed form of the point, which starts with 4.</summary>
    private static PublicPart OfEcdsa(AsnReader key)
    {
        key.ReadOctetString();
        if (key.HasData && key.PeekTag() == First)
            key.ReadEncodedValue();
        return new(Algorithm.Ecdsa, key.HasData && key.ReadSequence(Second).ReadBitString(out _) is [4, ..] point ? point : null);
    }

    private static Algorithm ReadAlgorithm(AsnReader reader) => reader.ReadSequence().PeekContentBytes().Span switch
    {
        [0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 1, 1, 1] => Algorithm.Rsa, // 1.2.840.113549.1.1.1
        [0x2A, 0x86, 0x48, 0xCE, 0x3D, 2, 1] => Algorithm.Ecdsa, // 1.2.840.10045.2.1
        [0x2B, 101, 112] => Algorithm.Ed25519, // 1.3.101.112
        _ => Algorithm.Unknown,
    };

    /// <param name="Value">The modulus or the point; null if it is not known.</param>
    private sealed record PublicPart(Algorithm Algorithm, byte[]? Value);
}
