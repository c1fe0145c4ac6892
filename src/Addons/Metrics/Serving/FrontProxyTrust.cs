using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Addons.Metrics.Serving;

/// <summary>Recognizes the API servers, which have authorized a request before they forward it. Whom to trust is published in
/// kube-system.</summary>
internal sealed class FrontProxyTrust(KubeClient client)
{
    private volatile Trust? _trust;

    private sealed record Trust(X509Certificate2Collection Authorities, string[] AllowedNames);

    public bool IsKnown => _trust is not null;

    /// <exception cref="InvalidDataException">The API server has no front proxy's authority.</exception>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        var published = await client.Resource<ConfigMap>().GetAsync("kube-system", "extension-apiserver-authentication", cancellationToken);
        var pem = published.Data?.GetValueOrDefault("requestheader-client-ca-file")
            ?? throw new InvalidDataException("the API server was started without --requestheader-client-ca-file");
        var allowed = published.Data.GetValueOrDefault("requestheader-allowed-names") ?? "[]";
        var names = JsonSerializer.Deserialize(allowed, TrustJson.Default.StringArray) ?? [];
        var authorities = new X509Certificate2Collection();
        authorities.ImportFromPem(pem);
        _trust = new Trust(authorities, names);
    }

    public bool Allows(X509Certificate2? certificate) =>
        certificate is not null && _trust is { } trust
            && (trust.AllowedNames.Length == 0 || trust.AllowedNames.Contains(CertificateSubject.Of(certificate)?.User))
            && TlsTrust.IsIssuedBy(certificate, trust.Authorities, CertificateUsage.Client);
}

[JsonSerializable(typeof(string[]))]
internal sealed partial class TrustJson : JsonSerializerContext;
