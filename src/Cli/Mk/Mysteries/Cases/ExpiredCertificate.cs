using System.Security.Cryptography;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

/// <summary>Only the certificate that API servers show to kubelets expires. Those of the nodes would get the user's pods evicted.</summary>
internal sealed class ExpiredCertificate() : Mystery("in-the-dark", Grade.Hard, "Nobody can read the logs of a pod")
{
    private const string Client = "apiserver-kubelet-client";

    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            We are chasing a bug, and `{cast.Kubectl($"logs deployment/{cast.App}")}` has suddenly stopped working, even for
            administrators. So has `kubectl exec`. Nobody has changed anything for months.
            """,
        Hints =
        [
            "`kubectl get` works with the same credentials. Which further connection do `logs` and `exec` need?",
            "The API server has to prove to the kubelet who it is. What stops working although nobody changes it?",
            $"`mk certs check-expiration` shows that `{Client}` has expired. Run `mk certs renew`.",
        ],
        Cause = """
            The client certificate with which the API servers call the kubelets had expired. Logs, exec and port forwarding use it, and
            nothing else does, so the cluster looked healthy. Certificates are valid for a year: alert on them, and renew them 30 days
            ahead.
            """,
        Investigation = [cast.Kubectl($"logs deployment/{cast.App} 2>&1 | tail"), "mk certs check-expiration | grep invalid"],
        Repair = ["mk certs renew"],
    };

    public override async Task BreakAsync(Scene scene)
    {
        var paths = scene.Cluster.Paths;
        await scene.ServeAsync(App(scene));
        scene.Keep("key", await File.ReadAllTextAsync(KeyFile(scene), scene.CancellationToken));
        scene.Keep("certificate", await File.ReadAllTextAsync(CertificateFile(scene), scene.CancellationToken));
        using var authority = CertificateAuthority.Load(paths.PkiFile("ca.crt"), paths.PkiFile("ca.key"), scene.Time);
        authority.Issue(new CertificateSpec
        {
            CommonName = "kube-" + Client,
            Organizations = ["kubeadm:cluster-admins"],
            Validity = TimeSpan.FromSeconds(1),
        }).Save(CertificateFile(scene), KeyFile(scene));
        // Open connections would go on using the old certificate. A child process finishes the restart even if this one is killed.
        foreach (var node in scene.Cluster.Plan.NodeNumbers.Select(scene.Cluster.Plan.NodeName))
            (await scene.MkAsync($"ssh {node} -- systemctl restart kubelet")).Require();
        await scene.UntilAsync(async () => await scene.CheckProcessesAsync(ProcessKind.Kubelet) is null && !await ShowsLogsAsync(scene));
    }

    public override async Task<string?> CheckAsync(Scene scene) => await scene.CheckAsync(App(scene))
        ?? Reasons.Unless(await ShowsLogsAsync(scene), Reasons.Symptom) ?? Reasons.Unless(IsRenewed(scene), Reasons.Cause);

    public override Task RestoreMachineAsync(Scene scene)
    {
        if (!IsRenewed(scene) && scene.Kept("key") is { } key && scene.Kept("certificate") is { } certificate)
        {
            PemFiles.WritePrivate(KeyFile(scene), key);
            PemFiles.WritePublic(CertificateFile(scene), certificate);
        }

        return Task.CompletedTask;
    }

    private static bool IsRenewed(Scene scene)
    {
        try
        {
            using var certificate = PemFiles.LoadCertificate(CertificateFile(scene), KeyFile(scene));
            return certificate.NotAfter.ToUniversalTime() > scene.Time.GetUtcNow().UtcDateTime.AddDays(7);
        }
        catch (Exception e) when (e is IOException or CryptographicException or ArgumentException)
        {
            return false;
        }
    }

    private static async Task<bool> ShowsLogsAsync(Scene scene) =>
        (await scene.MkAsync($"logs -n {scene.Cast.Namespace} deployment/{scene.Cast.App}")).ExitCode == 0;

    private static string CertificateFile(Scene scene) => scene.Cluster.Paths.PkiFile(Client + ".crt");

    private static string KeyFile(Scene scene) => scene.Cluster.Paths.PkiFile(Client + ".key");

    private static Deployment App(Scene scene) => Workloads.Web(scene.Cast.App, 1, "echo listening on port 8080; " + Workloads.Serve);
}
