using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;
using MiniKube.Cli.Mk.Commands.Nodes;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Node.Kubelet.Composition;
using MiniKube.Node.Kubelet.Configuration;
using Runtime.V1;

namespace MiniKube.Integration.Tests.Node;

/// <summary>A node without an API server: the real containerd, and our kubelet with one pod from a file.</summary>
public sealed class RunningNode : IAsyncDisposable
{
    private const string NodeName = "node";
    private readonly TemporaryFolder _folder = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly CollectedLog _log = new(LogLevel.Information);
    private readonly int _port = Ports.Take();
    private ChildProcess? _containerd;
    private GrpcChannel? _channel;
    private HttpClient? _client;
    private IssuedCertificate? _identity;
    private KubeletParts? _parts;
    private bool _hasTenants;
    private Task _kubelet = Task.CompletedTask;

    public string NodeFolder => new ClusterPaths(_folder.Path).Node(1);

    public int Port => _port;

    public KubeletProcess? Kubelet { get; private set; }

    public GrpcChannel Channel => _channel!;

    private string Socket => new ClusterPaths(_folder.Path).ContainerdSocket(1);

    public string CgroupRoot => "/mk-it-" + Path.GetFileName(_folder.Path);

    /// <param name="spec">The pod's spec as YAML, indented by two. It runs on the node's network.</param>
    /// <param name="runc">A program to use in place of runc.</param>
    /// <param name="prepare">Gets a channel to containerd before the kubelet starts.</param>
    /// <param name="logins">The <c>config.json</c> in the kubelet's folder.</param>
    /// <param name="configuration">A KubeletConfiguration.</param>
    public static async Task<RunningNode> StartAsync(string spec, TimeProvider? time = null, string runc = "runc",
        Func<GrpcChannel, Task>? prepare = null, string logins = "{}", string configuration = "", bool hasTenants = false)
    {
        var node = new RunningNode { _hasTenants = hasTenants };
        try
        {
            await node.StartContainerdAsync(runc);
            if (prepare is not null) await prepare(node._channel!);
            await File.WriteAllTextAsync(Directory.CreateDirectory(node._folder["kubelet"]).FullName + "/config.json", logins);
            await File.WriteAllTextAsync(node._folder["config.yaml"], configuration);
            node.StartKubelet(spec, time ?? TimeProvider.System);
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    /// <summary>The status of the pod, which is called <c>pod-node</c>.</summary>
    public async Task<PodStatus?> StatusAsync()
    {
        try
        {
            return ApiJson.Deserialize<PodList>(await _client!.GetByteArrayAsync("pods")).Items.SingleOrDefault()?.Status;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    /// <summary>Waits until the status meets a condition.</summary>
    public Task SeeAsync(Func<PodStatus, bool> wanted) => _containerd!.WaitUntilAsync(async () =>
    {
        if (_kubelet.IsCompleted) await _kubelet;
        return await StatusAsync() is { } status && wanted(status);
    });

    public Task WaitUntilAsync(Func<Task<bool>> condition) => _containerd!.WaitUntilAsync(condition);

    /// <summary>Waits until the kubelet has logged a text, such as the message of an event.</summary>
    public Task HearAsync(string text) =>
        _containerd!.WaitUntilAsync(() => Task.FromResult(_log.Lines.Any(line => line.Contains(text, StringComparison.Ordinal))));

    public Task<string> GetAsync(string path) => _client!.GetStringAsync(path);

    public Task<string> LogAsync(string container) => GetAsync($"containerLogs/default/pod-{NodeName}/{container}");

    /// <exception cref="RpcException">The runtime does not respond.</exception>
    public async Task CheckRuntimeAsync() =>
        await new RuntimeService.RuntimeServiceClient(_channel!).VersionAsync(new VersionRequest(),
            deadline: DateTime.UtcNow.AddSeconds(20));

    /// <summary>Runs a command in a container over SPDY. Returns the upgraded connection.</summary>
    public async Task<Stream> ExecAsync(string container, string command)
    {
        var tcp = new TcpClient();
        await tcp.ConnectAsync("127.0.0.1", _port);
        var stream = new SslStream(tcp.GetStream(), leaveInnerStreamOpen: false, (_, _, _, _) => true);
        await stream.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions { TargetHost = "localhost", ClientCertificates = [Identity()] });
        await stream.WriteAsync(Encoding.ASCII.GetBytes(
            $"POST /exec/default/pod-{NodeName}/{container}?command={command}&input=1&output=1 HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\n"
            + "X-Stream-Protocol-Version: v4.channel.k8s.io\r\nContent-Length: 0\r\n\r\n"));
        var head = new StringBuilder();
        while (!head.ToString().EndsWith("\r\n\r\n", StringComparison.Ordinal))
        {
            var one = new byte[1];
            await stream.ReadExactlyAsync(one);
            head.Append((char)one[0]);
        }
        Assert.StartsWith("HTTP/1.1 101", head.ToString(), StringComparison.Ordinal);
        return stream;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _kubelet.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_parts is not null) await _parts.DisposeAsync();
        if (_containerd is { HasEnded: false }) await NodeSandboxes.RemoveAllAsync(Socket, CancellationToken.None);
        _client?.Dispose();
        _channel?.Dispose();
        if (_containerd is not null) await _containerd.DisposeAsync();
        // Mounts are removed first, because what they contain must not be deleted.
        await Tool.RunAsync("/bin/sh",
            ["-c", $"grep -o ' {_folder.Path}/[^ ]*' /proc/self/mountinfo | sort -r | xargs -r umount -l; find /sys/fs/cgroup{CgroupRoot} /sys/fs/cgroup/*{CgroupRoot} -depth -type d -exec rmdir {{}} ';'"]);
        _folder.Dispose();
        _stop.Dispose();
        _log.Dispose();
    }

    private async Task StartContainerdAsync(string runc)
    {
        _containerd = await RunningContainerd.StartAsync(new ClusterPaths(_folder.Path), runc);
        _channel = GrpcChannels.Open("unix://" + Socket);
        var images = await LocalImages.EnsureAsync(_folder.Path, CancellationToken.None);
        await NodeImages.ImportAsync(Socket, [images], TimeProvider.System, CancellationToken.None);
    }

    private void StartKubelet(string spec, TimeProvider time)
    {
        using var authority = CertificateAuthority.Create("test");
        authority.Save(_folder["ca.crt"], _folder["ca.key"]);
        _identity = authority.Issue(new CertificateSpec { CommonName = "test", Organizations = ["system:masters"] });
        var handler =
            new SocketsHttpHandler
            {
                SslOptions =
                new SslClientAuthenticationOptions
                {
                    RemoteCertificateValidationCallback = (_, _, _, _) => true,
                    ClientCertificates = [Identity()],
                }
            };
        _client = new HttpClient(handler) { BaseAddress = new Uri($"https://127.0.0.1:{_port}/") };
        Directory.CreateDirectory(_folder["manifests"]);
        File.WriteAllText(_folder["manifests/pod.yaml"],
            $"apiVersion: v1\nkind: Pod\nmetadata: {{name: pod}}\nspec:\n  hostNetwork: true\n{spec}");
        File.WriteAllText(_folder["kubeconfig"], """
            {"apiVersion": "v1", "kind": "Config", "clusters": [{"name": "c", "cluster": {"server": "http://127.0.0.1:9"}}], "users": [{"name": "u", "user": {}}],
             "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}], "current-context": "c"}
            """);
        _parts = new KubeletParts(KubeletSettings.From(new KubeletOptions
        {
            Kubeconfig = _folder["kubeconfig"],
            Config = _folder["config.yaml"],
            HostnameOverride = NodeName,
            NodeIp = ["127.0.0.1"],
            RuntimeEndpoint = "unix://" + Socket,
            MultiTenant = _hasTenants,
            RegistryConfigDir = _hasTenants ? _folder["certs.d"] : null,
            RepairImages = true,
            EvictionHard = [],
            RootDir = _folder["kubelet"],
            CgroupRoot = CgroupRoot,
            PodManifestPath = _folder["manifests"],
            ClientCaFile = _folder["ca.crt"],
            Address = "127.0.0.1",
            Port = _port,
            HealthzPort = 0,
        }, NodeName), new LoggerFactory([_log]), time);
        _kubelet = Task.Run(RunKubeletAsync);
    }

    private async Task RunKubeletAsync()
    {
        await using var kubelet = new KubeletProcess(_parts!);
        Kubelet = kubelet;
        await kubelet.RunAsync(_stop.Token);
    }

    private System.Security.Cryptography.X509Certificates.X509Certificate2 Identity() => _identity!.ToX509();
}
