using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules.ContainerInputs;

/// <summary>A pod's private key and certificate chain in PEM.</summary>
/// <param name="RefreshAt">When to ask for them again.</param>
public sealed record PodCredential(string Key, string Chain, DateTimeOffset RefreshAt);

/// <summary>Provides the contents of clusterTrustBundle and podCertificate projections.</summary>
public interface ICertificateSource
{
    /// <exception cref="ObjectUnavailableException">The API server could not be asked.</exception>
    Task<IEnumerable<ClusterTrustBundle>> TrustBundlesAsync(Pod pod, CancellationToken cancellationToken);

    /// <exception cref="VolumeException">The signer has refused, or has not answered yet.</exception>
    /// <exception cref="ObjectUnavailableException">The API server could not be asked.</exception>
    Task<PodCredential> CredentialAsync(Pod pod, string volume, PodCertificateProjection source, CancellationToken cancellationToken);
}
