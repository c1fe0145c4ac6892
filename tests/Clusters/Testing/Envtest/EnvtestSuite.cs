using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Testing.Tests.Envtest;

/// <summary>Starts and stops the programs of a folder as controller-runtime's envtest does: with its flags, its certificates, whose
/// authorities' keys are never written, and its probes.</summary>
internal sealed class EnvtestSuite : IDisposable
{
    /// <summary>An address of its own, so that no other test can take the ports.</summary>
    private readonly IPAddress _address = new([127, 77, (byte)Random.Shared.Next(256), (byte)Random.Shared.Next(1, 255)]);
    private readonly List<Process> _started = [];
    private readonly List<Task<string>> _logs = [];
    private readonly string _root;
    private readonly HttpClient _anonymous;

    public EnvtestSuite(string root)
    {
        _root = root;
        Directory.CreateDirectory(TemporaryFolder);
        using CertificateAuthority serving = Authority(), clients = Authority(), signer = Authority();
        var spec = new CertificateSpec { CommonName = "localhost", IpAddresses = [_address], Usage = CertificateUsage.Server };
        serving.Issue(spec).Save(CertFile("apiserver.crt"), CertFile("apiserver.key"));
        signer.Save(CertFile("sa-signer.crt"), CertFile("sa-signer.key"));
        File.WriteAllText(CertFile("client-cert-auth-ca.crt"), clients.Certificate.ExportCertificatePem());
        _anonymous = Client(certificate: null);
        Admin = Client(clients.Issue(new CertificateSpec { CommonName = "admin", Organizations = ["system:masters"] }).ToX509());
    }

    public HttpClient Admin { get; }

    /// <summary>A command that starts the programs. It gets their words as arguments, and as <c>WORD1</c>, <c>WORD2</c> and so on.
    /// </summary>
    public string[] Launcher { get; init; } = [];

    /// <summary>The <c>TMPDIR</c> of the programs.</summary>
    public string TemporaryFolder => Path.Combine(_root, "tmp");

    private string StoreUrl => $"http://{_address}:12379";

    private string ServerUrl => $"https://{_address}:16443/";

    public Task<Process> StartEtcdAsync(string assets) => StartAsync(Path.Combine(assets, "etcd"), $"{StoreUrl}/health", nodes: "",
    [
        $"--advertise-client-urls={StoreUrl}", $"--data-dir={Directory.CreateDirectory(Path.Combine(_root, "data")).FullName}",
        $"--listen-client-urls={StoreUrl}", "--listen-peer-urls=http://localhost:0", "--unsafe-no-fsync=true",
    ]);

    public Task<Process> StartApiServerAsync(string assets, string nodes, params string[] flags) =>
        StartAsync(Path.Combine(assets, "kube-apiserver"), $"{ServerUrl}healthz", nodes,
        [
            "--allow-privileged=true", "--authorization-mode=RBAC", $"--bind-address={_address}", $"--cert-dir={CertFile("")}",
            $"--client-ca-file={CertFile("client-cert-auth-ca.crt")}", "--disable-admission-plugins=ServiceAccount",
            $"--etcd-servers={StoreUrl}", "--secure-port=16443", $"--service-account-issuer={ServerUrl}",
            $"--service-account-key-file={CertFile("sa-signer.crt")}", $"--service-account-signing-key-file={CertFile("sa-signer.key")}",
            "--service-cluster-ip-range=10.0.0.0/24", .. flags,
        ]);

    /// <returns>The exit code after SIGTERM.</returns>
    public static async Task<int> StopAsync(Process program)
    {
        using var kill = Process.Start("/bin/sh", ["-c", string.Create(CultureInfo.InvariantCulture, $"kill {program.Id}")]);
        await program.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(5));
        return program.ExitCode;
    }

    /// <summary>Completes when all programs have ended, because only then are their outputs closed.</summary>
    public Task<string[]> ReadLogsAsync() => Task.WhenAll(_logs).WaitAsync(TimeSpan.FromMinutes(5));

    public void Dispose()
    {
        foreach (var program in _started)
        {
            program.Kill(entireProcessTree: true);
            program.WaitForExit();
            program.Dispose();
        }

        Admin.Dispose();
        _anonymous.Dispose();
    }

    private async Task<Process> StartAsync(string file, string healthUrl, string nodes, string[] flags)
    {
        string[] words = [.. Launcher, file, .. flags];
        var start = new ProcessStartInfo(words[0], words[1..])
        {
            RedirectStandardError = true,
            Environment = { ["MK_ENVTEST_NODES"] = nodes, ["TMPDIR"] = TemporaryFolder, ["DOTNET_EnableDiagnostics"] = null },
        };
        foreach (var (i, word) in flags.Prepend(file).Index()) start.Environment[FormattableString.Invariant($"WORD{i + 1}")] = word;
        var program = Process.Start(start)!;
        _started.Add(program);
        var log = program.StandardError.ReadToEndAsync();
        _logs.Add(log);
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        using var kill = patience.Token.Register(program.Kill);
        while (!await IsHealthyAsync(healthUrl))
        {
            if (program.HasExited)
                Assert.Fail($"{file} did not become healthy:\n{string.Join('\n', (await log).Split('\n').TakeLast(30))}");
            await Task.Delay(100);
        }

        return program;
    }

    private async Task<bool> IsHealthyAsync(string url)
    {
        try
        {
            using var response = await _anonymous.GetAsync(url);
            return response.StatusCode == HttpStatusCode.OK;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    private HttpClient Client(X509Certificate2? certificate)
    {
        using var served = X509CertificateLoader.LoadCertificateFromFile(CertFile("apiserver.crt"));
        var expected = served.GetCertHashString();
        var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, peer, _, _) => peer?.GetCertHashString() == expected;
        if (certificate is not null) handler.SslOptions.LocalCertificateSelectionCallback = (_, _, _, _, _) => certificate;
        return new HttpClient(handler) { BaseAddress = new Uri(ServerUrl), Timeout = TimeSpan.FromMinutes(5) };
    }

    private static CertificateAuthority Authority() => CertificateAuthority.Create("envtest-environment");

    private string CertFile(string name) => Path.Combine(_root, "certs", name);
}
