using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Machinery.Cluster.Joining;

/// <summary>Gets the three certificates of a worker by signing requests, into the files that <see cref="ClusterPki"/> would write. Their
/// keys never leave the machine.</summary>
public sealed class NodeCredentials(MachineSpec machine, ClusterPaths paths, TimeProvider time)
{
    /// <summary>Marks the requests that the agents of the control plane decide on.</summary>
    public const string Label = "mk.dev/machine-certificate";

    public const string ProxyUser = "system:kube-proxy";

    private static readonly TimeSpan SigningTimeout = TimeSpan.FromMinutes(2);

    /// <summary>How long the agents may take to lift the lock on the name of a machine that has left.</summary>
    private static readonly TimeSpan UnlockTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Null for the signer's default, a year.</summary>
    public TimeSpan? Validity { get; init; }

    /// <summary>How long each step of a join may take. Null for the shorter limits of a renewal, which is repeated anyway.</summary>
    public TimeSpan? Timeout { get; init; }

    private string NodeUser => CertificateSigners.NodeUserPrefix + machine.Name;

    /// <summary>Gets the node's identity with the token, and the others with that.</summary>
    /// <exception cref="ClusterException">A request was denied, or not signed in time.</exception>
    public async Task BootstrapAsync(DiscoveredCluster cluster, CancellationToken cancellationToken)
    {
        PemFiles.WritePublic(paths.PkiFile("ca.crt"), cluster.Authority);
        await using var joiner = cluster.Connect();
        var identity = await RequestIdentityAsync(joiner, cancellationToken).ConfigureAwait(false);
        await using var node = KubeClient.FromConfig(ClusterDiscovery.Verified(cluster.Server, cluster.Authority) with
        {
            ClientCertificate = new PemSource(null, identity.CertificatePem),
            ClientKey = new PemSource(null, identity.PrivateKeyPem),
        }, ClusterDiscovery.OptionsFor(Timeout));
        await RequestOthersAsync(node, cancellationToken).ConfigureAwait(false);
    }

    /// <param name="node">A client with the node's present identity.</param>
    /// <exception cref="ClusterException">A request was denied, or not signed in time.</exception>
    public async Task RenewAsync(KubeClient node, CancellationToken cancellationToken)
    {
        await RequestIdentityAsync(node, cancellationToken).ConfigureAwait(false);
        await RequestOthersAsync(node, cancellationToken).ConfigureAwait(false);
    }

    private async Task<IssuedCertificate> RequestIdentityAsync(KubeClient client, CancellationToken cancellationToken)
    {
        var issued = await RequestAsync(client, CertificateSigners.KubeletClient, NodeUser, cancellationToken).ConfigureAwait(false);
        WriteKubeconfig("kubelet", NodeUser, issued);
        return issued;
    }

    private async Task RequestOthersAsync(KubeClient node, CancellationToken cancellationToken)
    {
        var issued = await Task.WhenAll(RequestAsync(node, CertificateSigners.KubeletServing, NodeUser, cancellationToken),
            RequestAsync(node, CertificateSigners.Client, ProxyUser, cancellationToken)).ConfigureAwait(false);
        issued[0].Save(paths.PkiFile($"kubelet-{machine.Name}.crt"), paths.PkiFile($"kubelet-{machine.Name}.key"));
        WriteKubeconfig("proxy", ProxyUser, issued[1]);
    }

    private void WriteKubeconfig(string component, string user, IssuedCertificate issued) =>
        PemFiles.WritePrivate(paths.Kubeconfig($"{component}-{machine.Name}"),
            Kubeconfig.Text(MachineSpec.ServerUrl, File.ReadAllText(paths.PkiFile("ca.crt")), user, issued));

    private async Task<IssuedCertificate> RequestAsync(KubeClient client, string signer, string user, CancellationToken cancellationToken)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var requests = client.Resource<CertificateSigningRequest>();
        var created = await CreateAsync(requests, Request(signer, user, key), cancellationToken).ConfigureAwait(false);
        using var timeout = new CancellationTokenSource(Timeout ?? SigningTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var certificate = await WaitAsync(requests, created.Name, either.Token).ConfigureAwait(false);
            return new IssuedCertificate(certificate, key.ExportECPrivateKeyPem() + "\n");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new ClusterException($"the signing request {created.Name} was not approved and signed in time; "
                + "on a machine of the control plane, check with `mk status` that an agent and a controller manager run");
        }
    }

    /// <summary>The request of this machine for a signer, as the agents expect it.</summary>
    public CertificateSigningRequest Request(string signer, string user, ECDsa key)
    {
        var subject = new X500DistinguishedNameBuilder();
        if (user == NodeUser) subject.AddOrganizationName(CertificateSigners.NodesGroup);
        subject.AddCommonName(user);
        var request = new CertificateRequest(subject.Build(), key, HashAlgorithmName.SHA256);
        var isServing = signer == CertificateSigners.KubeletServing;
        if (isServing)
        {
            var names = new SubjectAlternativeNameBuilder();
            names.AddDnsName(machine.Name);
            names.AddIpAddress(IPAddress.Parse(machine.Address));
            request.CertificateExtensions.Add(names.Build());
        }

        return new CertificateSigningRequest
        {
            ApiVersion = "certificates.k8s.io/v1",
            Kind = "CertificateSigningRequest",
            Metadata = new ObjectMeta { GenerateName = $"{machine.Name}-", Labels = new Dictionary<string, string> { [Label] = "true" } },
            Spec = new CertificateSigningRequestSpec
            {
                Request = Encoding.ASCII.GetBytes(request.CreateSigningRequestPem()),
                SignerName = signer,
                Usages = [CertificateUsages.DigitalSignature, isServing ? CertificateUsages.ServerAuth : CertificateUsages.ClientAuth],
                ExpirationSeconds = (int?)Validity?.TotalSeconds,
            },
        };
    }

    private async Task<CertificateSigningRequest> CreateAsync(ResourceClient<CertificateSigningRequest> requests,
        CertificateSigningRequest request, CancellationToken cancellationToken)
    {
        var begin = time.GetTimestamp();
        while (true)
        {
            try
            {
                return await requests.CreateAsync(request, cancellationToken).ConfigureAwait(false);
            }
            catch (StatusException e) when (e.IsForbidden && time.GetElapsedTime(begin) < (Timeout ?? UnlockTimeout))
            {
                await Task.Delay(TimeSpan.FromMilliseconds(250), time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private static async Task<string> WaitAsync(ResourceClient<CertificateSigningRequest> requests, string name,
        CancellationToken cancellationToken)
    {
        var options = new ListOptions { FieldSelector = $"metadata.name={name}" };
        while (true)
        {
            var list = await requests.ListAsync(null, options, cancellationToken).ConfigureAwait(false);
            if (list.Items is not [var known]) throw new ClusterException($"the signing request {name} was deleted");
            if (known.IsIssued) return Encoding.ASCII.GetString(known.Status!.Certificate!);
            if ((known.Find(SigningRequestState.Denied) ?? known.Find(SigningRequestState.Failed)) is { } refusal)
                throw new ClusterException($"the cluster has refused a certificate: {refusal.Message ?? refusal.Reason}");
            var changes = requests.WatchAsync(null, options with { ResourceVersion = list.ResourceVersion }, cancellationToken);
            await changes.AnyAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}
