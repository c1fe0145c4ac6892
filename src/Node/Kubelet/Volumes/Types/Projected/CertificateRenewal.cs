using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Rules.ContainerInputs;
using MiniKube.Machinery.Api.Types.Certificates;

namespace MiniKube.Node.Kubelet.Volumes.Types.Projected;

/// <summary>The certificate of one podCertificate projection, and the request for its next one.</summary>
internal sealed record CertificateRenewal
{
    /// <summary>A request that is missing after this time has been deleted. Before that, the cache may be late.</summary>
    private static readonly TimeSpan AssumedDeleted = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(1);

    /// <summary>Null until the first certificate is issued.</summary>
    public PodCredential? Issued { get; private init; }

    public (string Name, string Key, DateTimeOffset Created)? Pending { get; init; }

    /// <summary>A refusal is final.</summary>
    public string? Refusal { get; private init; }

    public bool NeedsRequest(DateTimeOffset now) => Pending is null && Refusal is null && !(now < Issued?.RefreshAt);

    /// <param name="request">The pending request as it is now; null if it is not known.</param>
    public CertificateRenewal After(PodCertificateRequest? request, DateTimeOffset now)
    {
        if (Pending is not var (_, key, created))
        {
            return this;
        }

        if (request is null)
        {
            return now - created > AssumedDeleted ? this with { Pending = null } : this;
        }

        return PodCertificates.AnswerTo(request) switch
        {
            null => this,
            { Type: PodCertificates.Issued } => new CertificateRenewal
            {
                Issued = new(key, string.Concat(TrustBundles.Certificates(request.Status!.CertificateChain)),
                    request.Status.BeginRefreshAt?.Value ?? now),
            },
            var answer => new CertificateRenewal
            {
                Refusal = $"PodCertificateRequest was permanently {(answer.Type == "Denied" ? "denied" : "failed")}: "
                    + $"reason=\"{answer.Reason}\" message=\"{answer.Message}\"",
            },
        };
    }

    /// <summary>During a renewal, this is the previous certificate.</summary>
    /// <exception cref="VolumeException">There is none.</exception>
    public PodCredential Current(DateTimeOffset now) =>
        Issued is null ? throw new VolumeException(Refusal ?? "credential bundle is not issued yet")
        : Issued.RefreshAt > now ? Issued
        : Issued with { RefreshAt = now + CheckInterval };
}
