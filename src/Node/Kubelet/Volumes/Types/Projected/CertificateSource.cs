using System.Collections.Concurrent;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules.ContainerInputs;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Node.Kubelet.Volumes.Types.Projected;

/// <summary>Watches ClusterTrustBundles, and requests and renews the certificates of pods. Each watch begins with the first pod that
/// needs it. Private keys are kept only in memory, so a kubelet that restarts requests new certificates.</summary>
internal sealed class CertificateSource : ICertificateSource
{
    private static readonly TimeSpan FirstListPatience = TimeSpan.FromSeconds(2);
    private readonly KubeClient _client;
    private readonly TimeProvider _time;
    private readonly Lazy<SharedInformer<ClusterTrustBundle>> _bundles;
    private readonly Lazy<ILister<PodCertificateRequest>> _requests;
    private readonly ConcurrentDictionary<string, bool> _podsWithBundles = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string PodUid, string Volume, string Path), CertificateRenewal> _renewals = new();

    /// <param name="changed">Gets the UIDs of pods whose volumes are out of date.</param>
    public CertificateSource(KubeClient client, InformerFactory informers, string node, Action<IEnumerable<string>> changed,
        TimeProvider time)
    {
        (_client, _time) = (client, time);
        _bundles = new(() => Follow(informers.For<ClusterTrustBundle>(), _ => changed(_podsWithBundles.Keys)));
        _requests = new(() => Follow(informers.For<PodCertificateRequest>(fieldSelector: $"spec.nodeName={node}"),
            request => changed([request.Spec?.PodUid ?? ""])).Lister);

        static SharedInformer<T> Follow<T>(SharedInformer<T> informer, Action<T> act)
            where T : class, IKubeObject
        {
            informer.AddHandler(act, (_, now) => act(now), act);
            return informer;
        }
    }

    public async Task<IEnumerable<ClusterTrustBundle>> TrustBundlesAsync(Pod pod, CancellationToken cancellationToken)
    {
        _podsWithBundles[pod.Uid] = true;
        try
        {
            await _bundles.Value.WaitForSyncAsync(cancellationToken).WaitAsync(FirstListPatience, _time, cancellationToken);
            return _bundles.Value.Lister.List();
        }
        catch (TimeoutException e)
        {
            throw new ObjectUnavailableException("ClusterTrustBundle informer has not yet synced", e);
        }
    }

    public async Task<PodCredential> CredentialAsync(Pod pod, string volume, PodCertificateProjection source,
        CancellationToken cancellationToken)
    {
        var id = (pod.Uid, volume, source.CredentialBundlePath + source.KeyPath + source.CertificateChainPath);
        var now = _time.GetUtcNow();
        var renewal = _renewals.GetValueOrDefault(id) ?? new CertificateRenewal();
        _renewals[id] = renewal = renewal.After(_requests.Value.Get(pod.Namespace, renewal.Pending?.Name ?? ""), now);
        if (renewal.NeedsRequest(now))
        {
            var (name, key) = await RequestAsync(pod, source, cancellationToken);
            _renewals[id] = renewal = renewal with { Pending = (name, key, now) };
        }

        return renewal.Current(now);
    }

    public void ForgetPod(string podUid)
    {
        _podsWithBundles.TryRemove(podUid, out _);
        foreach (var id in _renewals.Keys.Where(id => id.PodUid == podUid))
        {
            _renewals.TryRemove(id, out _);
        }
    }

    /// <summary>The key is generated only when the API server has answered, because an RSA key takes seconds.</summary>
    private async Task<(string Name, string Key)> RequestAsync(Pod pod, PodCertificateProjection source,
        CancellationToken cancellationToken)
    {
        try
        {
            var spec = pod.Spec!;
            var account = await _client.Resource<ServiceAccount>()
                .GetAsync(pod.Namespace, spec.ServiceAccountName ?? "default", cancellationToken);
            var node = await _client.Resource<KubeNode>().GetAsync(null, spec.NodeName!, cancellationToken);
            var key = PodKey.Generate(source.KeyType);
            var request = new PodCertificateRequest
            {
                ApiVersion = "certificates.k8s.io/v1",
                Kind = nameof(PodCertificateRequest),
                Metadata = new ObjectMeta
                {
                    Namespace = pod.Namespace,
                    GenerateName = "req-",
                    OwnerReferences = [new OwnerReference { ApiVersion = "v1", Kind = "Pod", Name = pod.Name, Uid = pod.Uid }],
                },
                Spec = new PodCertificateRequestSpec
                {
                    SignerName = source.SignerName,
                    PodName = pod.Name,
                    PodUid = pod.Uid,
                    ServiceAccountName = account.Name,
                    ServiceAccountUid = account.Uid,
                    NodeName = node.Name,
                    NodeUid = node.Uid,
                    MaxExpirationSeconds = source.MaxExpirationSeconds,
                    UnverifiedUserAnnotations = source.UserAnnotations,
                    StubPkcs10Request = key.Request,
                },
            };
            return ((await _client.Resource<PodCertificateRequest>().CreateAsync(request, cancellationToken)).Name, key.Pem);
        }
        catch (StatusException e) when (!e.IsServiceUnavailable && !e.IsTimeout)
        {
            throw new VolumeException($"while creating PodCertificateRequest: {e.Message}", e);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or StatusException or TimeoutException)
        {
            throw new ObjectUnavailableException($"while creating PodCertificateRequest: {e.Message}", e);
        }
    }
}
