using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Testing.Host.Certificates;

/// <summary>The Secret of a Certificate, with the labels and annotations that cert-manager gives it.</summary>
internal static class CertificateSecret
{
    public const string NameAnnotation = "cert-manager.io/certificate-name";

    /// <summary>What to apply. It has the files of the existing Secret.</summary>
    public static Secret For(ManagedObject certificate, CertificateSpec spec, Secret? existing) => new()
    {
        ApiVersion = "v1",
        Kind = "Secret",
        Type = existing?.Type ?? "kubernetes.io/tls",
        Data = existing?.Data?.Where(file => file.Key is KeyPair.CertificateFile or KeyPair.KeyFile or KeyPair.AuthorityFile)
            .ToDictionary(StringComparer.Ordinal),
        Metadata = new()
        {
            Name = spec.SecretName,
            Namespace = certificate.Namespace,
            Labels = new Dictionary<string, string>(spec.SecretTemplate?.Labels ?? [], StringComparer.Ordinal)
            {
                ["controller.cert-manager.io/fao"] = "true",
            },
            Annotations = new Dictionary<string, string>(spec.SecretTemplate?.Annotations ?? [], StringComparer.Ordinal)
            {
                [NameAnnotation] = certificate.Metadata.Name,
                ["cert-manager.io/issuer-name"] = spec.IssuerRef.Name ?? "",
                ["cert-manager.io/issuer-kind"] = spec.IssuerRef.Kind ?? "",
                ["cert-manager.io/issuer-group"] = spec.IssuerRef.Group ?? "",
                ["cert-manager.io/common-name"] = spec.CommonName ?? "",
                ["cert-manager.io/alt-names"] = string.Join(',', spec.DnsNames ?? []),
                ["cert-manager.io/ip-sans"] = string.Join(',', spec.IpAddresses ?? []),
                ["cert-manager.io/uri-sans"] = string.Join(',', spec.Uris ?? []),
            },
        },
    };

    public static bool HasMetadata(Secret existing, Secret wanted) =>
        Has(existing.Metadata?.Labels, wanted.Metadata!.Labels!) && Has(existing.Metadata?.Annotations, wanted.Metadata.Annotations!);

    /// <summary>Whether somebody has put a certificate of their own into it.</summary>
    public static bool IsFilledByHand(Secret? secret) =>
        KeyPair.TextOf(secret, KeyPair.CertificateFile).Length > 0 && secret?.Metadata?.Annotations?.ContainsKey(NameAnnotation) != true;

    private static bool Has(IReadOnlyDictionary<string, string>? all, IReadOnlyDictionary<string, string> some) =>
        some.All(pair => all?.GetValueOrDefault(pair.Key) == pair.Value);
}
