using System.Security.Cryptography;

namespace MiniKube.Testing.Host.Certificates;

/// <summary>The private key that a Certificate asks for.</summary>
internal sealed record KeyChoice(bool IsRsa, int Size, bool IsPkcs8, bool IsKept)
{
    /// <summary>Unlike cert-manager, the default is ECDSA, because a search makes a key for each run, and RSA keys take far longer.
    /// </summary>
    /// <exception cref="NotReadyException">The spec is not valid.</exception>
    public static KeyChoice Of(KeySpec spec)
    {
        spec.RequireSupported("spec.privateKey");
        var algorithm = spec.Algorithm ?? (spec.Size is not null || spec.Encoding == "PKCS1" ? "RSA" : "ECDSA");
        var size = spec.Size ?? (algorithm == "RSA" ? 2048 : 256);
        if (algorithm is not ("RSA" or "ECDSA")) throw NotReadyException.Unsupported($"spec.privateKey.algorithm \"{algorithm}\"");
        if ((algorithm, size) is not (("RSA", >= 2048 and <= 8192) or ("ECDSA", 256 or 384 or 521)))
            throw NotReadyException.Invalid("spec.privateKey.size must be between 2048 and 8192 for RSA, and 256, 384 or 521 for ECDSA");
        if (spec.Encoding is not (null or "PKCS1" or "PKCS8"))
            throw NotReadyException.Invalid("spec.privateKey.encoding must be PKCS1 or PKCS8");
        if (spec.RotationPolicy is not (null or "Always" or "Never"))
            throw NotReadyException.Invalid("spec.privateKey.rotationPolicy must be Always or Never");
        return new(algorithm == "RSA", size, spec.Encoding == "PKCS8", spec.RotationPolicy == "Never");
    }

    public bool Keeps(AsymmetricAlgorithm key) => IsKept && key.KeySize == Size;

    public AsymmetricAlgorithm Create() => IsRsa ? RSA.Create(Size) : ECDsa.Create(Size switch
    {
        256 => ECCurve.NamedCurves.nistP256,
        384 => ECCurve.NamedCurves.nistP384,
        _ => ECCurve.NamedCurves.nistP521,
    });

    public string Export(AsymmetricAlgorithm key) => key switch
    {
        RSA rsa when !IsPkcs8 => rsa.ExportRSAPrivateKeyPem(),
        ECDsa curve when !IsPkcs8 => curve.ExportECPrivateKeyPem(),
        _ => key.ExportPkcs8PrivateKeyPem(),
    };
}
