using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Node.Kubelet;
using MiniKube.Node.Kubelet.Certificates;
using MiniKube.Node.Kubelet.Configuration;

namespace MiniKube.Kubelet.Tests.Certificates;

public sealed class CertificateTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("certificates-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void TheFirstCertificateIsAlwaysTakenAndOnlyItsOwnerCanReadTheKey()
    {
        var file = Offer(Certificate("configured", fromDay: 0, toDay: 10), day: -5);

        Assert.Equal(("CN=configured", true), (file.Current!.Subject, file.Current.HasPrivateKey));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file.Path));
    }

    [Theory]
    [InlineData(1, "CN=renewed")] // the clock is early
    [InlineData(6, "CN=renewed")]
    [InlineData(8, "CN=configured")]
    [InlineData(11, "CN=renewed")]
    public void ARenewedCertificateIsKeptUntilItExpiresAndTheConfiguredOneIsStillValid(int day, string expected)
    {
        var (configured, renewed) = (Certificate("configured", fromDay: 0, toDay: 10), Certificate("renewed", fromDay: 5, toDay: 7));
        Offer(configured, day: 0).Save(renewed.CertificatePem, renewed.PrivateKeyPem);

        Assert.Equal(expected, Offer(configured, day).Current!.Subject);
    }

    [Theory]
    [InlineData(3)] // the renewed one is not valid yet
    [InlineData(6)]
    public void ACertificateThatWasReplacedBetweenTwoRunsIsTakenAsSoonAsItIsValid(int day)
    {
        var (renewed, replaced) = (Certificate("renewed", fromDay: 5, toDay: 7), Certificate("replaced", fromDay: 2, toDay: 10));
        Offer(Certificate("configured", fromDay: 0, toDay: 10), day: 0).Save(renewed.CertificatePem, renewed.PrivateKeyPem);

        Assert.Equal("CN=renewed", Offer(replaced, day: 1).Current!.Subject);
        Assert.Equal("CN=replaced", Offer(replaced, day).Current!.Subject);
    }

    [Fact]
    public void ACertificateIsRenewedWellBeforeItExpires()
    {
        using var authority = CertificateAuthority.Create("ca");
        using var certificate = authority.Issue(new CertificateSpec { CommonName = "x", Validity = TimeSpan.FromDays(100) }).ToX509();
        var start = new DateTimeOffset(certificate.NotBefore.ToUniversalTime());
        Assert.Equal(70, (CertificateRotation.DeadlineOf(certificate, 0) - start).TotalDays, 0.1);
        Assert.Equal(90, (CertificateRotation.DeadlineOf(certificate, 1) - start).TotalDays, 0.1);
    }

    [Fact]
    public async Task AReplacedCertificateIsRenewedByItsOwnDeadline()
    {
        var time = new TestTime();
        using var authority = CertificateAuthority.Create("ca", time: time);
        await using var api = await EmptyApi.StartAsync();
        await using var client = api.Client();
        using var stop = new CancellationTokenSource();
        var file = new CertificateFile(Path.Combine(_folder, "client.pem"));
        Issue(days: 365);
        var rotation = new CertificateRotation(client, file, CertificateTemplate.Client("n1"), time, NullLogger.Instance)
            .RunAsync(stop.Token);

        Issue(days: 1);
        time.Advance(TimeSpan.FromHours(23).TotalSeconds);

        await api.FirstRequest.WaitAsync(TimeSpan.FromMinutes(1));
        await stop.CancelAsync();
        await rotation.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        void Issue(int days)
        {
            var issued = authority.Issue(new CertificateSpec { CommonName = "system:node:n1", Validity = TimeSpan.FromDays(days) });
            file.Save(issued.CertificatePem, issued.PrivateKeyPem);
        }
    }

    [Fact]
    public async Task ACertificateFromTheFutureIsRenewed()
    {
        var (time, later) = (new TestTime(), new TestTime());
        later.Advance(3600);
        using var authority = CertificateAuthority.Create("ca", time: later);
        await using var api = await EmptyApi.StartAsync();
        await using var client = api.Client();
        using var stop = new CancellationTokenSource();
        var file = new CertificateFile(Path.Combine(_folder, "server.pem"));
        var issued = authority.Issue(new CertificateSpec { CommonName = "system:node:n1" });
        file.Save(issued.CertificatePem, issued.PrivateKeyPem);

        var rotation = new CertificateRotation(client, file, CertificateTemplate.Serving("n1", ["10.0.0.1"]), time, NullLogger.Instance)
            .RunAsync(stop.Token);

        await api.FirstRequest.WaitAsync(TimeSpan.FromMinutes(1));
        await stop.CancelAsync();
        await rotation.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    [Fact]
    public async Task ARenewalEndsWhenAnEarlyClockIsCorrected()
    {
        var time = new TestTime();
        await using var api = await EmptyApi.StartAsync();
        await using var client = api.Client();
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var file = Offer(Certificate("n1", fromDay: 1, toDay: 3000), day: 0);
        var registry = new MetricRegistry(includeProcess: false);
        var metrics = new CertificateMetrics(registry, time);
        metrics.ObserveClient(() => file.Current);
        Assert.Equal(TimeSpan.FromDays(3000).TotalSeconds, registry.Render().Series("kubelet_certificate_manager_client_ttl_seconds"));
        var template = CertificateTemplate.Client("n1");
        var renewal = new CertificateRotation(client, file, template, time, NullLogger.Instance, metrics.ClientErrors)
            .RenewAsync(stop.Token);
        await api.FirstRequest.WaitAsync(stop.Token);

        time.Advance(TimeSpan.FromDays(1).TotalSeconds);

        for (; !renewal.IsCompleted; time.Advance(1)) await Task.Delay(10, stop.Token);
        await renewal;
        Assert.Equal(1, registry.Render().Series("kubelet_certificate_manager_client_expiration_renew_errors"));
        Assert.Equal(1, api.Asked);
    }

    [Fact]
    public void ARequestContainsTheIdentityOfTheNodeAndItsAddresses()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var template = CertificateTemplate.Serving("n1", ["10.0.0.1"]);
        var request = SigningRequest.Parse(Encoding.ASCII.GetBytes(template.Request(key)));
        Assert.Equal(("system:node:n1", "system:nodes"), (request.CommonName, Assert.Single(request.Organizations)));
        Assert.Equal(("n1", "10.0.0.1"), (Assert.Single(request.DnsNames), Assert.Single(request.IpAddresses).ToString()));
        Assert.Null(CertificateSigners.Refuse(template.Signer, request, [CertificateUsages.DigitalSignature, template.Purpose]));
    }

    [Fact]
    public async Task ANodeBootstrapsAgainOnlyWhenItsCertificateHasExpired()
    {
        var time = new TestTime();
        using var authority = CertificateAuthority.Create("ca", time: time);
        var settings = KubeletSettings.From(new KubeletOptions
        {
            Kubeconfig = await WriteKubeconfigAsync("kubeconfig", "{client-certificate: old.pem, client-key: old.pem}"),
            BootstrapKubeconfig = await WriteKubeconfigAsync("bootstrap", "{token: t}"),
            CertDir = Path.GetRelativePath(".", _folder),
        }, "n1");
        Issue(new CertificateFile(Path.Combine(_folder, "old.pem")), days: 1);
        Issue(NodeIdentity.Client(settings), days: 30); // so that the bootstrap needs no API server

        await NodeIdentity.BootstrapAsync(settings, time, NullLogger.Instance, default);
        Assert.Equal(Path.Combine(_folder, "old.pem"), KubeConfigFile.Load(settings.Kubeconfig).ClientCertificate!.Path);

        time.Advance(TimeSpan.FromDays(2).TotalSeconds);
        await NodeIdentity.BootstrapAsync(settings, time, NullLogger.Instance, default);
        var written = KubeConfigFile.Load(settings.Kubeconfig);
        Assert.Equal(Path.Combine(_folder, "kubelet-client-current.pem"), written.ClientCertificate!.Path);
        Assert.Equal("api", written.TlsServerName);

        void Issue(CertificateFile file, int days)
        {
            var issued = authority.Issue(new CertificateSpec { CommonName = "system:node:n1", Validity = TimeSpan.FromDays(days) });
            file.Save(issued.CertificatePem, issued.PrivateKeyPem);
        }
    }

    [Fact]
    public async Task ANodeWithAnExpiredCertificateStartsAndIsRestartedWhenANewOneIsIssued()
    {
        var time = new TestTime();
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var authority = CertificateAuthority.Create("ca", time: time);
        var issued = authority.Issue(new CertificateSpec { CommonName = "system:node:n1", Validity = TimeSpan.FromDays(1) });
        new CertificateFile(Path.Combine(_folder, "old.pem")).Save(issued.CertificatePem, issued.PrivateKeyPem);
        var approval = new TaskCompletionSource();
        await using var api = await StartSignerAsync(request => authority.Sign(request, time.Now.AddDays(30)), approval.Task);
        var settings = KubeletSettings.From(new KubeletOptions
        {
            Kubeconfig = await WriteKubeconfigAsync("kubeconfig", "{client-certificate: old.pem, client-key: old.pem}"),
            BootstrapKubeconfig = await WriteKubeconfigAsync("bootstrap", "{token: t}", api.Urls.First()),
            CertDir = _folder,
        }, "n1");
        time.Advance(TimeSpan.FromDays(2).TotalSeconds);

        var starting = NodeIdentity.BootstrapAsync(settings, time, NullLogger.Instance, stop.Token);
        time.Advance(30);
        var watchers = new LoopGroup { StopTimeout = Timeout.InfiniteTimeSpan }.AddTask("bootstrap", (await starting).WaitAsync);
        var kubelet = KubeletRestart.RunAsync(token => Task.Delay(Timeout.Infinite, token), watchers, stop.Token);
        Assert.Equal(Path.Combine(_folder, "old.pem"), KubeConfigFile.Load(settings.Kubeconfig).ClientCertificate!.Path);

        approval.SetResult();
        for (; !kubelet.IsCompleted; time.Advance(1)) await Task.Delay(10, stop.Token);
        Assert.IsType<RestartException>((await Assert.ThrowsAsync<LoopException>(() => kubelet)).InnerException);
        Assert.Equal(NodeIdentity.Client(settings).Path, KubeConfigFile.Load(settings.Kubeconfig).ClientCertificate!.Path);
    }

    private static IssuedCertificate Certificate(string name, int fromDay, int toDay)
    {
        var time = new TestTime();
        time.Advance(TimeSpan.FromDays(fromDay).TotalSeconds);
        using var authority = CertificateAuthority.Create("ca", time: time);
        return authority.Issue(new CertificateSpec { CommonName = name, Validity = TimeSpan.FromDays(toDay - fromDay) });
    }

    /// <summary>Does what a kubelet does when it starts.</summary>
    private CertificateFile Offer(IssuedCertificate certificate, int day)
    {
        var file = new CertificateFile(Path.Combine(_folder, "client.pem"));
        file.Offer(certificate.CertificatePem, certificate.PrivateKeyPem, new TestTime().Now.AddDays(day));
        return file;
    }

    /// <summary>An API server that signs every request, but lists it only after the approval.</summary>
    private static async Task<WebApplication> StartSignerAsync(Func<CertificateRequest, string> sign, Task approval)
    {
        const string Requests = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        var latest = "";
        app.MapPost(Requests, async http =>
        {
            var request = (await JsonNode.ParseAsync(http.Request.Body))!;
            var pem = Encoding.ASCII.GetString(Convert.FromBase64String((string)request["spec"]!["request"]!));
            var certificate = sign(CertificateRequest.LoadSigningRequestPem(pem, HashAlgorithmName.SHA256));
            request["metadata"]!["name"] = "csr-1";
            request["status"] = new JsonObject { ["certificate"] = Convert.ToBase64String(Encoding.ASCII.GetBytes(certificate)) };
            latest = request.ToJsonString();
            await http.Response.WriteAsync(latest);
        });
        app.MapGet(Requests, async http =>
        {
            await approval.WaitAsync(http.RequestAborted);
            await http.Response.WriteAsync($$"""{"metadata": {"resourceVersion": "1"}, "items": [{{latest}}]}""");
        });
        await app.StartAsync();
        return app;
    }

    private async Task<string> WriteKubeconfigAsync(string name, string user, string server = "https://127.0.0.1:9")
    {
        var path = Path.Combine(_folder, name);
        await File.WriteAllTextAsync(path, $$$"""
            clusters: [{name: c, cluster: {server: "{{{server}}}", tls-server-name: api}}]
            users: [{name: u, user: {{{user}}} }]
            contexts: [{name: c, context: {cluster: c, user: u}}]
            current-context: c
            """);
        return path;
    }
}
