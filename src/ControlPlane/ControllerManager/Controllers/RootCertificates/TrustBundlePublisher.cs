using System.Security.Cryptography;
using System.Text;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.RootCertificates;

/// <summary>Publishes the authority of the API servers as the only ClusterTrustBundle of their signer.</summary>
internal sealed class TrustBundlePublisher : KeyedController
{
    public const string Name = "kube-apiserver-serving-clustertrustbundle-publisher-controller";
    private const string Signer = "kubernetes.io/kube-apiserver-serving";
    private const int NameHashBytes = 12;
    private static readonly TimeSpan PauseWhileNotServed = TimeSpan.FromSeconds(10);
    private readonly ILister<ClusterTrustBundle> _bundles;
    private readonly ClusterTrustBundle _wanted;

    private TrustBundlePublisher(ControllerContext context, string authority)
        : base(context, Name, workers: 1)
    {
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(authority)), 0, NameHashBytes);
        _wanted = new ClusterTrustBundle
        {
            ApiVersion = "certificates.k8s.io/v1",
            Kind = nameof(ClusterTrustBundle),
            Metadata = new ObjectMeta { Name = TrustBundles.NamePrefix(Signer) + hash },
            Spec = new ClusterTrustBundleSpec { SignerName = Signer, TrustBundle = authority },
        };

        var bundles = Watch(context.Informers.ForNewKind<ClusterTrustBundle>($"spec.signerName={Signer}"));
        _bundles = bundles.Lister;
        bundles.AddHandler(_ => Queue.Add(Signer), (_, _) => Queue.Add(Signer), _ => Queue.Add(Signer));
        Queue.Add(Signer);
    }

    /// <returns>Null if there is no authority, or the emulated release has no bundles.</returns>
    public static TrustBundlePublisher? Create(ControllerContext context, string certificateFile) =>
        context.Features.IsEnabled("ClusterTrustBundle")
        && RootCertificatePublisher.ReadAuthority(context, certificateFile) is { Length: > 0 } authority
            ? new TrustBundlePublisher(context, authority)
            : null;

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        var client = Client.Resource<ClusterTrustBundle>();
        try
        {
            if (_bundles.Get(_wanted.Name) is not { } known)
            {
                await client.CreateAsync(_wanted, cancellationToken);
            }
            else if (known.Spec?.TrustBundle != _wanted.Spec!.TrustBundle)
            {
                await client.UpdateAsync(known with { Spec = _wanted.Spec }, cancellationToken);
            }

            foreach (var outdated in _bundles.List().Where(bundle => bundle.Name != _wanted.Name))
            {
                await client.DeleteAsync(null, outdated.Name, null, cancellationToken);
            }
        }
        catch (StatusException e) when (e.IsNotFound || e.IsAlreadyExists)
        {
            // The cache is behind, or an API server has not been upgraded yet.
            EnqueueAfter(key, PauseWhileNotServed);
        }
    }
}
