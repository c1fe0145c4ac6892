using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Node.Kubelet.Certificates;

/// <summary>Renews one certificate of the node through a CertificateSigningRequest, each time with a new key. The old certificate stays in
/// use until the new one is issued.</summary>
public sealed class CertificateRotation(KubeClient client, CertificateFile file, CertificateTemplate template, TimeProvider time,
    ILogger log, Counter? errors = null)
{
    /// <summary>How long to wait for the approval and the signer before making a new request.</summary>
    private static readonly TimeSpan SigningTimeout = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(5);

    private readonly double _random = Random.Shared.NextDouble();

    /// <summary>Between 70 and 90 percent of the certificate's lifetime, so that nodes that were started together do not renew together.
    /// </summary>
    /// <param name="random">From 0 to 1.</param>
    public static DateTimeOffset DeadlineOf(X509Certificate2 certificate, double random)
    {
        var start = new DateTimeOffset(certificate.NotBefore.ToUniversalTime());
        return start + ((certificate.NotAfter - certificate.NotBefore) * (0.7 + (0.2 * random)));
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            // Wait in short steps, because an administrator can replace the certificate with one that expires earlier.
            while (TimeUntilDue() is { Ticks: > 0 } rest)
                await Task.Delay(rest < LongestWait ? rest : LongestWait, time, cancellationToken);
            await RenewAsync(cancellationToken);
            // The new certificate is due at once if the authority expires soon, or the clocks of the machines differ much.
            await Task.Delay(LongestPause, time, cancellationToken);
        }
    }

    /// <summary>Returns when a new certificate is in use, or the old one is no longer due because the clock was corrected.</summary>
    public async Task RenewAsync(CancellationToken cancellationToken)
    {
        var pause = FirstPause;
        while (TimeUntilDue() <= TimeSpan.Zero && !await TryRenewAsync(cancellationToken))
        {
            await Task.Delay(pause, time, cancellationToken);
            pause = pause * 2 < LongestPause ? pause * 2 : LongestPause;
        }
    }

    /// <summary>A certificate that is not valid yet is due, too: the clock was set back.</summary>
    private TimeSpan TimeUntilDue() =>
        file.IsValidAt(time.GetUtcNow()) ? DeadlineOf(file.Current!, _random) - time.GetUtcNow() : TimeSpan.Zero;

    private async Task<bool> TryRenewAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(SigningTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            var certificate = await RequestAsync(template.Request(key), either.Token);
            file.Save(certificate, key.ExportPkcs8PrivateKeyPem());
            log.CertificateRenewed(template.Signer, file.Current!.NotAfter.ToUniversalTime());
            return true;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            errors?.Increment();
            log.CertificateNotRenewed(template.Signer,
                e is OperationCanceledException ? "it was not approved and signed in time" : e.Message);
            return false;
        }
    }

    /// <exception cref="InvalidOperationException">The request was denied or has failed.</exception>
    private async Task<string> RequestAsync(string request, CancellationToken cancellationToken)
    {
        var requests = client.Resource<CertificateSigningRequest>();
        var created = await requests.CreateAsync(new CertificateSigningRequest
        {
            ApiVersion = "certificates.k8s.io/v1",
            Kind = "CertificateSigningRequest",
            Metadata = new ObjectMeta { GenerateName = "csr-" },
            Spec = new CertificateSigningRequestSpec
            {
                Request = Encoding.ASCII.GetBytes(request),
                SignerName = template.Signer,
                Usages = [CertificateUsages.DigitalSignature, template.Purpose],
            },
        }, cancellationToken);
        log.CertificateRequested(template.Signer, created.Name);
        var options = new ListOptions { FieldSelector = $"metadata.name={created.Name}" };
        while (true)
        {
            var list = await requests.ListAsync(null, options, cancellationToken);
            if (list.Items is not [var known]) throw new InvalidOperationException($"{created.Name} was deleted");
            if (CertificateOf(known) is { } certificate) return certificate;
            var changes = requests.WatchAsync(null, options with { ResourceVersion = list.ResourceVersion }, cancellationToken);
            await foreach (var change in changes)
            {
                if (change.Type == WatchEventType.Deleted) break;
                if (CertificateOf(change.Object) is { } issued) return issued;
            }
        }
    }

    private static string? CertificateOf(CertificateSigningRequest request) =>
        (request.Find(SigningRequestState.Denied) ?? request.Find(SigningRequestState.Failed)) is { } refusal
            ? throw new InvalidOperationException($"{request.Name}: {refusal.Type}: {refusal.Message ?? refusal.Reason}")
            : request.IsIssued ? Encoding.ASCII.GetString(request.Status!.Certificate!) : null;
}
