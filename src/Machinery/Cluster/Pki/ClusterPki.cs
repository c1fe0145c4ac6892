using System.Security.Cryptography;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Machinery.Cluster.Pki;

/// <summary>Issues the certificates of a cluster into the files that kubeadm uses: there is a certificate authority for the API, one for
/// front proxies and one for the store, and each component has the identity that Kubernetes gives it. Intact files are kept. Private
/// files have mode 0600.</summary>
/// <param name="progress">If given, a node whose volume cannot be written is reported there and skipped.</param>
public sealed class ClusterPki(ClusterPaths paths, TimeProvider time, Progress? progress = null)
{
    private int _issued;
    private bool _isRenewal;

    /// <summary>For how long the certificates are valid. Authorities are valid for ten years.</summary>
    public TimeSpan Validity { get; init; } = TimeSpan.FromDays(365);

    /// <summary>Whether a node has kept its old files, because its volume could not be written.</summary>
    public bool HasSkippedNode { get; private set; }

    /// <summary>Returns how many certificates were issued.</summary>
    /// <exception cref="ClusterException">The cluster has had an authority, and has lost it.</exception>
    public int Ensure(PkiPlan plan)
    {
        _issued = 0;
        ClusterKeys.RestoreDamaged(paths);
        RequireOwnAuthority();
        var tokenKey = BeginTokenKey();
        using var cluster = Authority("ca", "kubernetes");
        using var frontProxy = Authority("front-proxy-ca", "front-proxy-ca");
        using var store = Authority("etcd/ca", "etcd-ca");

        // A start issues a damaged certificate again, so new ones need no syncs. A renewal replaces certificates that are in use.
        if (_isRenewal) IssueCertificates();
        else PemFiles.WithoutSyncing(IssueCertificates);
        EnsureTokenKeys(tokenKey, paths.PkiFile("sa.key"), paths.PkiFile("sa.pub"));
        if (!File.Exists(paths.EncryptionConfig)) PemFiles.WritePrivate(paths.EncryptionConfig, EncryptionConfiguration());
        foreach (var node in plan.Nodes)
        {
            try
            {
                HandOver(node.Name);
            }
            catch (Exception e) when (progress is not null && ClusterContainer.IsVolumeError(e))
            {
                HasSkippedNode = true;
                progress.Line("!", "certificates", $"{node.Name} was not updated: {e.Message}");
            }
        }

        return _issued;

        void IssueCertificates()
        {
            EnsureStore(store, plan);
            EnsureApiServer(cluster, frontProxy, store, plan);
            EnsureComponents(cluster, plan);
        }
    }

    /// <summary>
    /// Issues all certificates again, except those of the authorities. Running processes use the new files without a restart.
    /// </summary>
    /// <returns>How many were issued.</returns>
    public int Renew(PkiPlan plan)
    {
        _isRenewal = true;
        return Ensure(plan);
    }

    /// <summary>The key has a random name, so that it can be added to the file of another cluster that a backup is restored to.</summary>
    private static string EncryptionConfiguration() => $$"""
        # Secrets in the store and in its backups cannot be read without this key. Keep a copy of this file.
        apiVersion: apiserver.config.k8s.io/v1
        kind: EncryptionConfiguration
        resources:
        - resources: [secrets]
          providers:
          - aesgcm:
              keys:
              - name: key-{{RandomNumberGenerator.GetHexString(8, lowercase: true)}}
                secret: "{{Convert.ToBase64String(RandomNumberGenerator.GetBytes(32))}}"
          - identity: {} # reads Secrets that were stored without encryption

        """;

    /// <summary>With new keys, the other machines would refuse this one, and the stored Secrets could not be read.</summary>
    private void RequireOwnAuthority()
    {
        if (File.Exists(paths.AdminKubeconfig) && !File.Exists(paths.PkiFile("ca.crt")))
            throw new ClusterException($"the cluster's keys are missing from {paths.Pki}; {ClusterKeys.HowToRegain}");
    }

    /// <summary>Generates the key for tokens on another thread, because an RSA key takes long. Null if the cluster has one.</summary>
    private Lazy<string>? BeginTokenKey()
    {
        if (new FileInfo(paths.PkiFile("sa.key")) is { Exists: true, Length: > 0 }) return null;
        var pem = new Lazy<string>(() =>
        {
            using var key = RSA.Create(2048);
            return key.ExportPkcs8PrivateKeyPem() + "\n";
        });
        _ = Task.Run(() => pem.Value);
        return pem;
    }

    /// <summary>The public key is derived from the private one if a power cut has fallen between the two files.</summary>
    private static void EnsureTokenKeys(Lazy<string>? newKey, string privateFile, string publicFile)
    {
        if (newKey is not null) PemFiles.WritePrivate(privateFile, newKey.Value);
        else if (new FileInfo(publicFile) is { Exists: true, Length: > 0 }) return;
        using var key = RSA.Create();
        key.ImportFromPem(File.ReadAllText(privateFile));
        PemFiles.WritePublic(publicFile, key.ExportSubjectPublicKeyInfoPem() + "\n");
    }

    /// <summary>A node with a state folder of its own gets its credentials there, and no others.</summary>
    private void HandOver(string node)
    {
        var own = paths.Of(node);
        if (own == paths) return;
        string[] files =
        [
            paths.PkiFile("ca.crt"), paths.PkiFile($"kubelet-{node}.key"), paths.PkiFile($"kubelet-{node}.crt"),
            paths.Kubeconfig($"kubelet-{node}"), paths.Kubeconfig($"proxy-{node}"),
        ];
        foreach (var file in files)
        {
            var (copy, text) = (Path.Combine(own.Root, Path.GetRelativePath(paths.Root, file)), File.ReadAllText(file));
            if (RegularFiles.ReadEnd(copy) != text) PemFiles.WritePrivate(copy, text);
        }
    }

    private CertificateAuthority Authority(string name, string commonName)
    {
        if (!File.Exists(paths.PkiFile(name + ".crt"))) _issued++;
        return CertificateAuthority.LoadOrCreate(paths.PkiFile(name + ".crt"), paths.PkiFile(name + ".key"), commonName, time);
    }

    private void EnsureStore(CertificateAuthority authority, PkiPlan plan)
    {
        var (dns, ips) = PkiPlan.Split(["localhost", "127.0.0.1", "::1", .. plan.StoreNames]);
        Ensure(authority, "etcd/server",
            new CertificateSpec { CommonName = "store", DnsNames = dns, IpAddresses = ips, Usage = CertificateUsage.Peer });
        Ensure(authority, "etcd/peer",
            new CertificateSpec { CommonName = "store-peer", DnsNames = dns, IpAddresses = ips, Usage = CertificateUsage.Peer });
        Ensure(authority, "etcd/healthcheck-client", new CertificateSpec { CommonName = "kube-etcd-healthcheck-client" });
    }

    private void EnsureApiServer(CertificateAuthority cluster, CertificateAuthority frontProxy, CertificateAuthority store, PkiPlan plan)
    {
        Ensure(store, "apiserver-etcd-client", new CertificateSpec { CommonName = "kube-apiserver-etcd-client" });
        Ensure(frontProxy, "front-proxy-client", new CertificateSpec { CommonName = "front-proxy-client" });
        Ensure(cluster, "apiserver-kubelet-client",
            new CertificateSpec { CommonName = "kube-apiserver-kubelet-client", Organizations = ["kubeadm:cluster-admins"] });
        var (dns, ips) = PkiPlan.Split(["127.0.0.1", plan.KubernetesService, .. PkiPlan.ApiNames, .. plan.ApiServerNames]);
        Ensure(cluster, "apiserver",
            new CertificateSpec { CommonName = "kube-apiserver", Usage = CertificateUsage.Server, DnsNames = dns, IpAddresses = ips });
    }

    private void EnsureComponents(CertificateAuthority cluster, PkiPlan plan)
    {
        Client(cluster, "admin", plan.ServerUrl, "kubernetes-admin", "system:masters");
        Client(cluster, "scheduler", plan.ServerUrl, "system:kube-scheduler");
        Client(cluster, "controller-manager", plan.ServerUrl, "system:kube-controller-manager");
        Client(cluster, "cloud-controller-manager", plan.ServerUrl, "system:cloud-controller-manager");
        Ensure(cluster, "monitoring", new CertificateSpec { CommonName = "monitoring", Organizations = ["system:monitoring"] });
        foreach (var node in plan.Nodes)
        {
            Client(cluster, "proxy-" + node.Name, plan.ServerUrl, "system:kube-proxy");
            Client(cluster, "kubelet-" + node.Name, plan.ServerUrl, "system:node:" + node.Name, "system:nodes");
            var (dns, ips) = PkiPlan.Split([node.Name, .. node.Addresses]);
            Ensure(cluster, "kubelet-" + node.Name, new CertificateSpec
            {
                CommonName = "system:node:" + node.Name,
                Organizations = ["system:nodes"],
                Usage = CertificateUsage.Server,
                DnsNames = dns,
                IpAddresses = ips,
            });
        }
    }

    private void Ensure(CertificateAuthority authority, string name, CertificateSpec spec)
    {
        var (certificate, key) = (paths.PkiFile(name + ".crt"), paths.PkiFile(name + ".key"));
        if (!_isRenewal && CredentialChecks.IsPair(certificate, key)) return;
        CredentialChecks.RequireClock(authority.Certificate, time);
        authority.Issue(spec with { Validity = Validity }).Save(certificate, key);
        _issued++;
    }

    /// <summary>Writes a kubeconfig that contains a client certificate.</summary>
    private void Client(CertificateAuthority cluster, string component, string server, string user, params string[] groups)
    {
        var file = paths.Kubeconfig(component);
        if (!_isRenewal && CredentialChecks.IsKubeconfig(file))
        {
            if (file == paths.AdminKubeconfig) ConvertKey(file);
            return;
        }

        CredentialChecks.RequireClock(cluster.Certificate, time);
        var issued = cluster.Issue(new CertificateSpec { CommonName = user, Organizations = groups, Validity = Validity });
        PemFiles.WritePrivate(file, Kubeconfig.Text(server, File.ReadAllText(paths.PkiFile("ca.crt")), user, issued));
        _issued++;
    }

    private static void ConvertKey(string kubeconfig)
    {
        var text = File.ReadAllText(kubeconfig);
        var converted = Kubeconfig.WithEcKeys(text);
        if (converted != text) PemFiles.WritePrivate(kubeconfig, converted);
    }
}
