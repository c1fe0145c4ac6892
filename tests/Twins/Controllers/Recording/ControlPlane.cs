using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Twins.Tests.Controllers.Playing;

namespace MiniKube.Twins.Tests.Controllers.Recording;

/// <summary>Our store and API server, and another controller manager, as processes on loopback.</summary>
internal sealed class ControlPlane : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("controllers-twin-");
    private readonly List<Process> _processes = [];
    private readonly string _token = RandomNumberGenerator.GetHexString(32);
    private readonly int _port = Ports.Take();

    public ControlPlane()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=twin", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        Certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllText(PathOf("cert"), Certificate.ExportCertificatePem());
        File.WriteAllText(PathOf("key"), key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(PathOf("public"), key.ExportSubjectPublicKeyInfoPem());
        File.WriteAllText(PathOf("tokens"), $"{_token},admin,1,system:masters\n");
        File.WriteAllText(PathOf("kubeconfig"), $$$"""
            {"apiVersion": "v1", "kind": "Config", "current-context": "c",
             "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
             "users": [{"name": "u", "user": {"token": "{{{_token}}}"}}],
             "clusters": [{"name": "c", "cluster": {"server": "https://127.0.0.1:{{{_port}}}", "certificate-authority": "cert"}}]}
            """);
    }

    public X509Certificate2 Certificate { get; }

    public HttpClient Connect()
    {
        var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, _) => Certificate.Equals(certificate);
        var client = new HttpClient(handler) { BaseAddress = new Uri($"https://127.0.0.1:{_port}") };
        client.DefaultRequestHeaders.Add("Authorization", $"Bearer {_token}");
        return client;
    }

    public void StartApiServer()
    {
        var store = $"http://127.0.0.1:{Ports.Take()}";
        Start(Path.Combine(TestedPrograms.Bundle, "mk-store"), "--data-dir=data", $"--listen-client-urls={store}",
            $"--advertise-client-urls={store}", $"--listen-peer-urls=http://127.0.0.1:{Ports.Take()}");
        Start(Path.Combine(TestedPrograms.Bundle, "mk-apiserver"), $"--etcd-servers={store}", "--bind-address=127.0.0.1",
            $"--secure-port={_port}", "--tls-cert-file=cert", "--tls-private-key-file=key", "--token-auth-file=tokens",
            "--service-account-issuer=https://twin", "--service-account-key-file=public", "--service-account-signing-key-file=key",
            "--service-cluster-ip-range=10.96.0.0/16",
            "--disable-admission-plugins=ServiceAccount,TaintNodesByCondition,DefaultTolerationSeconds,Priority,PodTopologyLabels");
    }

    public void StartControllerManager(string program) => Start(program, "--kubeconfig=kubeconfig", "--leader-elect=false",
        "--secure-port=0", "--kube-api-qps=2000", "--kube-api-burst=2000", $"--controllers={string.Join(',', StoryClusters.Controllers)}",
        $"--node-monitor-grace-period={StoryClusters.NodeGraceSeconds}s", $"--node-eviction-rate={StoryClusters.NodeEvictionRate}",
        $"--horizontal-pod-autoscaler-sync-period={StoryClusters.AutoscalerPeriodSeconds}s",
        $"--horizontal-pod-autoscaler-downscale-stabilization={StoryClusters.StabilizationSeconds}s",
        // What the original does periodically has to happen within a tick.
        "--node-monitor-period=500ms", "--pvclaimbinder-sync-period=2s");

    /// <exception cref="InvalidOperationException">A process has ended.</exception>
    public void CheckProcesses()
    {
        if (_processes.Find(process => process.HasExited) is not { } ended) return;
        var log = File.ReadLines(PathOf(Path.GetFileName(ended.StartInfo.ArgumentList[2]) + ".log")).TakeLast(20);
        throw new InvalidOperationException($"{ended.StartInfo.ArgumentList[2]} has ended:\n{string.Join('\n', log)}");
    }

    public void Dispose()
    {
        foreach (var process in _processes)
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
        }

        Certificate.Dispose();
        _folder.Delete(recursive: true);
    }

    private string PathOf(string file) => Path.Combine(_folder.FullName, file);

    private void Start(string program, params string[] flags)
    {
        var start = new ProcessStartInfo("/bin/sh", ["-c", """exec "$0" "$@" >"${0##*/}.log" 2>&1""", program, .. flags])
        {
            WorkingDirectory = _folder.FullName,
            Environment = { ["TZ"] = "UTC" },
        };
        _processes.Add(Process.Start(start)!);
    }
}
