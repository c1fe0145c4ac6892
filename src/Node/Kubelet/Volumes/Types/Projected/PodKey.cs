using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Api.Rules.ContainerInputs;
using Org.BouncyCastle.Asn1;
using Org.BouncyCastle.Asn1.X509;
using Org.BouncyCastle.Crypto.Operators;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Pkcs;
using Org.BouncyCastle.Security;

namespace MiniKube.Node.Kubelet.Volumes.Types.Projected;

/// <summary>A new private key for a pod.</summary>
/// <param name="Request">A PKCS #10 request without a subject, which proves that the kubelet has the key.</param>
internal sealed record PodKey(string Pem, byte[] Request)
{
    /// <exception cref="VolumeException">The type is unknown.</exception>
    public static PodKey Generate(string type) => type switch
    {
        "RSA3072" => Rsa(3072),
        "RSA4096" => Rsa(4096),
        "ECDSAP256" => Ecdsa(ECCurve.NamedCurves.nistP256, HashAlgorithmName.SHA256),
        "ECDSAP384" => Ecdsa(ECCurve.NamedCurves.nistP384, HashAlgorithmName.SHA384),
        "ECDSAP521" => Ecdsa(ECCurve.NamedCurves.nistP521, HashAlgorithmName.SHA512),
        "ED25519" => Ed25519(),
        _ => throw new VolumeException($"unknown key type \"{type}\""),
    };

    private static PodKey Rsa(int bits)
    {
        using var key = RSA.Create(bits);
        var request = new CertificateRequest("", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        return Of(key.ExportPkcs8PrivateKey(), request.CreateSigningRequest());
    }

    private static PodKey Ecdsa(ECCurve curve, HashAlgorithmName hash)
    {
        using var key = ECDsa.Create(curve);
        return Of(key.ExportPkcs8PrivateKey(), new CertificateRequest("", key, hash).CreateSigningRequest());
    }

    /// <summary>The public part is left out of the key, because OpenSSL 3.0 could not read it otherwise.</summary>
    private static PodKey Ed25519()
    {
        var key = new Ed25519PrivateKeyParameters(new SecureRandom());
        var nobody = X509Name.GetInstance(new X500DistinguishedName("").RawData);
        var signer = new Asn1SignatureFactory("Ed25519", key);
        var request = new Pkcs10CertificationRequest(signer, nobody, key.GeneratePublicKey(), attributes: DerSet.Empty);
        var whole = PrivateKeyInfoFactory.CreatePrivateKeyInfo(key);
        var secret = new Org.BouncyCastle.Asn1.Pkcs.PrivateKeyInfo(whole.PrivateKeyAlgorithm, whole.ParsePrivateKey());
        return Of(secret.GetDerEncoded(), request.GetDerEncoded());
    }

    private static PodKey Of(byte[] pkcs8, byte[] request) => new(PemEncoding.WriteString("PRIVATE KEY", pkcs8) + "\n", request);
}
