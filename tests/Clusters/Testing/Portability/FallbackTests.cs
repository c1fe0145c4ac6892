using System.Diagnostics;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using k8s;
using k8s.Models;
using MiniKube.Machinery.Portability;
using MiniKube.Testing.Connecting;

namespace MiniKube.Testing.Tests.Portability;

/// <summary>Runs a host of its own, which takes the fallbacks for macOS and Windows.</summary>
public sealed class FallbackTests : IDisposable
{
    private const string Settings = """{"controllers": ["deployment-controller", "replicaset-controller", "serviceaccount-controller"]}""";

    private const string Deployment = """
        metadata: {name: web}
        spec:
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec: {containers: [{name: web, image: nginx}]}
        """;

    private readonly CancellationTokenSource _timeout = new(TimeSpan.FromMinutes(5));
    private readonly Process _host;

    public FallbackTests()
    {
        var command = HostProgram.Command(HostProgram.Find(), "serve");
        command.Environment[Platform.PortableVariable] = "true";
        command.RedirectStandardError = false;
        _host = Process.Start(command)!;
    }

    public void Dispose()
    {
        _host.StandardInput.Close();
        _host.Dispose();
        _timeout.Dispose();
    }

    [Fact]
    public async Task A_Deployment_becomes_available_without_the_calls_of_Linux()
    {
        var greeting = JsonNode.Parse((await _host.StandardOutput.ReadLineAsync(_timeout.Token))!)!;
        using var control = ApiConnection.WithToken(new Uri($"{greeting["address"]}"), $"{greeting["token"]}", () => Task.FromResult(""));
        var access = await control.SendAsync(HttpMethod.Post, "/clusters", JsonNode.Parse(Settings), _timeout.Token);
        var kubeconfig = new FileInfo($"{access["kubeconfigPath"]}");
        using var client = new Kubernetes(await KubernetesClientConfiguration.BuildConfigFromConfigFileAsync(kubeconfig));

        var web = await client.AppsV1.CreateNamespacedDeploymentAsync(KubernetesYaml.Deserialize<V1Deployment>(Deployment), "default");
        while (web.Status.AvailableReplicas != 1)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), _timeout.Token);
            web = await client.AppsV1.ReadNamespacedDeploymentAsync("web", "default");
        }

        Assert.Equal(SslProtocols.Tls12, await ProtocolOfAsync(client.BaseUri, $"{access["certificateAuthority"]}"));
        _host.StandardInput.Close();
        await _host.WaitForExitAsync(_timeout.Token);
        Assert.Equal(0, _host.ExitCode);
        Assert.False(Directory.Exists(Path.GetDirectoryName($"{access["folder"]}")));
    }

    /// <summary>Shows that the host has taken the fallbacks: otherwise this would be TLS 1.3.</summary>
    private async Task<SslProtocols> ProtocolOfAsync(Uri server, string authorityPem)
    {
        using var authority = Testing.Connecting.Certificates.Parse(authorityPem);
        using var connection = new TcpClient();
        await connection.ConnectAsync(server.Host, server.Port, _timeout.Token);
        await using var tls = new SslStream(connection.GetStream());
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.Add(authority);
        await tls.AuthenticateAsClientAsync(new() { TargetHost = server.Host, CertificateChainPolicy = trust }, _timeout.Token);
        return tls.SslProtocol;
    }
}
