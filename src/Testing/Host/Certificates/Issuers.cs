using System.Security.Cryptography.X509Certificates;

namespace MiniKube.Testing.Host.Certificates;

/// <summary>Finds what signs for an Issuer or a ClusterIssuer. Methods return null for a self-signed one, and throw
/// <see cref="NotReadyException"/>.</summary>
internal static class Issuers
{
    /// <summary>Where cert-manager looks for the Secrets of ClusterIssuers by default.</summary>
    private const string ClusterNamespace = "cert-manager";

    public static KeyPair? AuthorityOf(IssuerReference reference, string ns, ClusterView view)
    {
        if (reference.Group is not (null or "" or Definitions.Group))
            throw NotReadyException.Unsupported($"spec.issuerRef.group \"{reference.Group}\"");
        var kind = reference.Kind is { Length: > 0 } given ? given : "Issuer";
        var issuer = view.Issuers
            .FirstOrDefault(i => i.Kind == kind && i.Metadata.Name == reference.Name && (kind == "ClusterIssuer" || i.Namespace == ns))
            ?? throw new NotReadyException("Pending", $"{kind} \"{reference.Name}\" not found");
        try
        {
            return AuthorityOf(issuer, view);
        }
        catch (NotReadyException e)
        {
            throw new NotReadyException("Pending", $"{kind} \"{reference.Name}\" is not ready: {e.Message}", e);
        }
    }

    public static KeyPair? AuthorityOf(ManagedObject issuer, ClusterView view)
    {
        var spec = issuer.ReadSpec(SpecJson.Default.IssuerSpec);
        spec.SelfSigned?.RequireSupported("spec.selfSigned");
        spec.Ca?.RequireSupported("spec.ca");
        if (spec is { SelfSigned: not null, Ca: null }) return null;
        if (spec is not { SelfSigned: null, Ca.SecretName: { Length: > 0 } name })
            throw NotReadyException.Invalid("exactly one of spec.selfSigned and spec.ca.secretName must be set");

        var ns = issuer.Metadata.Namespace ?? ClusterNamespace;
        var secret = view.Secret(ns, name) ?? throw new NotReadyException("ErrGetKeyPair", $"Secret {ns}/{name} not found");
        var pair = KeyPair.Read(secret);
        if (pair?.Certificate.Extensions.OfType<X509BasicConstraintsExtension>().Any(e => e.CertificateAuthority) == true) return pair;
        pair?.Dispose();
        throw new NotReadyException("ErrInvalidKeyPair", $"Secret {ns}/{name} does not have a CA certificate and its RSA or ECDSA key");
    }
}
