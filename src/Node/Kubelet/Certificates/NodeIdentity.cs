using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Node.Kubelet.Configuration;

namespace MiniKube.Node.Kubelet.Certificates;

/// <summary>The credentials with which the kubelet connects. A node that joins exchanges its bootstrap credentials for a client certificate
/// of its own; a certificate that is to be renewed moves from the kubeconfig to a file.</summary>
public static class NodeIdentity
{
    private const string ClientFile = "kubelet-client-current.pem";
    private const string ServerFile = "kubelet-server-current.pem";

    /// <summary>The bootstrap credentials may be stale, and the API server may be a static pod that has yet to be started.</summary>
    private static readonly TimeSpan RenewalTimeout = TimeSpan.FromSeconds(30);

    public static CertificateFile Client(KubeletSettings settings) => new(Path.Combine(settings.CertDirectory, ClientFile));

    public static CertificateFile Serving(KubeletSettings settings) => new(Path.Combine(settings.CertDirectory, ServerFile));

    /// <summary>Reads the kubeconfig. If certificates are rotated, the client uses the file with the renewed one.</summary>
    /// <exception cref="KubeConfigException">The kubeconfig or its certificate cannot be read.</exception>
    public static ClientConfig Load(KubeletSettings settings, TimeProvider time)
    {
        var config = KubeConfigFile.Load(settings.Kubeconfig);
        if (!settings.RotateCertificates || config is not { ClientCertificate: not null, ClientKey: not null }) return config;
        var file = Client(settings);
        Offer(config, file, time);
        var renewed = new PemSource(file.Path, null);
        return config with { ClientCertificate = renewed, ClientKey = renewed };
    }

    /// <summary>Imports the certificate of a kubeconfig, under the conditions of <see cref="CertificateFile.Offer"/>.</summary>
    public static void Offer(ClientConfig config, CertificateFile file, TimeProvider time)
    {
        if (config is { ClientCertificate: { } certificate, ClientKey: { } key } && certificate.Path != file.Path)
            file.Offer(certificate.Read(), key.Read(), time.GetUtcNow());
    }

    /// <summary>Writes the kubeconfig if there is none, or if its certificate has expired: requests a client certificate with the
    /// credentials of the bootstrap kubeconfig, and waits until it is issued. If there is a kubeconfig, it waits only for a short time,
    /// and the request continues in the background.</summary>
    /// <returns>The background work, if any. It fails with a <see cref="RestartException"/> when it has written the kubeconfig.</returns>
    /// <exception cref="KubeConfigException">The kubeconfig that is needed cannot be read.</exception>
    public static async Task<Task> BootstrapAsync(KubeletSettings settings, TimeProvider time, ILogger log,
        CancellationToken cancellationToken)
    {
        if (settings.BootstrapKubeconfig is not { Length: > 0 } bootstrap) return Task.CompletedTask;
        if (!File.Exists(settings.Kubeconfig))
        {
            await JoinAsync(settings, bootstrap, time, log, cancellationToken);
            return Task.CompletedTask;
        }
        // kubeadm deletes the bootstrap kubeconfig when the node has joined, but keeps the flag.
        if (!File.Exists(bootstrap) || !HasExpired(Load(settings, time), time)) return Task.CompletedTask;
        var join = JoinAsync(settings, bootstrap, time, log, cancellationToken);
        try
        {
            await join.WaitAsync(RenewalTimeout, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            log.StartingWithExpiredCertificate("still waiting for a new one");
            return RestartAfterAsync(join);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            log.StartingWithExpiredCertificate(e.Message);
        }
        return Task.CompletedTask;
    }

    private static async Task RestartAfterAsync(Task join)
    {
        await join;
        throw new RestartException("a new client certificate was issued");
    }

    private static async Task JoinAsync(KubeletSettings settings, string bootstrap, TimeProvider time, ILogger log,
        CancellationToken cancellationToken)
    {
        var config = KubeConfigFile.Load(bootstrap);
        var options = new KubeClientOptions { UserAgent = "kubelet-bootstrap", TimeProvider = time };
        await using var client = KubeClient.FromConfig(config, options);
        var file = Client(settings);
        if (file.Current is not { } current || current.NotAfter.ToUniversalTime() < time.GetUtcNow())
        {
            var template = CertificateTemplate.Client(settings.NodeName);
            await new CertificateRotation(client, file, template, time, log).RenewAsync(cancellationToken);
        }
        PemFiles.WritePrivate(settings.Kubeconfig, Kubeconfig(config, file.Path));
    }

    private static bool HasExpired(ClientConfig config, TimeProvider time)
    {
        if (config.ClientCertificate is not { } pem) return false;
        using var certificate = X509Certificate2.CreateFromPem(pem.Read());
        return certificate.NotAfter.ToUniversalTime() < time.GetUtcNow();
    }

    // YAML contains JSON.
    private static string Kubeconfig(ClientConfig config, string certificate) => $$"""
        apiVersion: v1
        kind: Config
        clusters:
        - name: default-cluster
          cluster:
            server: {{Quote(config.Server.ToString())}}
            {{Optional("tls-server-name", config.TlsServerName)}}
            {{Optional("proxy-url", config.ProxyUrl)}}
            insecure-skip-tls-verify: {{(config.InsecureSkipTlsVerify ? "true" : "false")}}
            certificate-authority-data: {{Quote(Convert.ToBase64String(Encoding.UTF8.GetBytes(config.CertificateAuthority?.Read() ?? "")))}}
        users:
        - name: default-auth
          user:
            client-certificate: {{Quote(certificate)}}
            client-key: {{Quote(certificate)}}
        contexts:
        - name: default-context
          context:
            cluster: default-cluster
            user: default-auth
        current-context: default-context

        """;

    private static string Optional(string field, string? value) => value is null ? "" : $"{field}: {Quote(value)}";

    private static string Quote(string text) => JsonValue.Create(text).ToJsonString();
}
