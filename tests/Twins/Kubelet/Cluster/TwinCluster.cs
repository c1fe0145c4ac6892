using System.Diagnostics;
using System.Globalization;
using MiniKube.Machinery.Client.Rest;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Twins.Tests.Kubelet.Cluster;

/// <summary>A cluster with our kubelet on one node and the original on the other. <c>seal.sh</c> contains and removes it.</summary>
internal sealed class TwinCluster(string work, string bundle, string peer) : IAsyncDisposable
{
    public const string OurNode = "node-1", PeerNode = "node-2";

    private Process? _original;
    private KubeClient? _client;

    public KubeClient Client => _client ??= KubeClient.FromKubeConfig($"{State}/conf/admin.conf");

    private string State => $"{work}/state";

    /// <summary>The folder that a case's containers see as /j.</summary>
    public string JournalFolder(string ns) => $"{work}/journals/{ns}";

    public string ManifestFolder(string node) => $"{work}/manifests/{node}";

    public async Task StartAsync()
    {
        Directory.CreateDirectory(ManifestFolder(OurNode));
        Directory.CreateDirectory(ManifestFolder(PeerNode));
        await MkAsync("up", "--nodes=2", "--stores=1", "--apiservers=1", "--schedulers=1", "--controller-managers=1",
            "--cloud-controller-managers=0", "--console-port=0", "--tracing=false", "--disable=metrics,storage,gateway,load-balancer,dns",
            "--node-cidr=10.89.0.0/24", "--cluster-cidr=10.244.0.0/16", "--service-cidr=10.96.0.0/16",
            $"--kubelet-arg=pod-manifest-path={ManifestFolder(OurNode)}");
        await MkAsync("stop", $"kubelet-{PeerNode}");
        foreach (var tree in Directory.GetDirectories("/sys/fs/cgroup")) Directory.CreateDirectory($"{tree}/mk/{PeerNode}");
        await File.WriteAllTextAsync($"{work}/original.yaml", OriginalConfiguration());
        StartOriginal();

        var version = (await RunAsync(peer, "--version")).Split(' ')[^1].Trim();
        await WaitForOriginalAsync(version);
        Console.WriteLine($"{OurNode} runs the kubelet in {bundle}, and {PeerNode} runs the original {version}.");
    }

    public async Task RestartKubeletsAsync()
    {
        await RunAsync("sh", "-c", "kill $0", _original!.Id.ToString(CultureInfo.InvariantCulture));
        await MkAsync("stop", $"kubelet-{OurNode}");
        await _original.WaitForExitAsync();
        StartOriginal();
        await MkAsync("start", $"kubelet-{OurNode}");
    }

    public async Task KillSandboxAsync(string node, string ns)
    {
        string[] runtime = ["-a", $"{State}/nodes/{node}/containerd.sock", "-n", "k8s.io"];
        var filter = $"labels.\"io.kubernetes.pod.namespace\"=={ns},labels.\"io.cri-containerd.kind\"==sandbox";
        var sandboxes = await RunAsync("ctr", [.. runtime, "containers", "ls", "-q", filter]);
        foreach (var sandbox in sandboxes.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            // The sandbox of a pod that has ended has no task to kill.
            await TryRunAsync("ctr", [.. runtime, "tasks", "kill", "-s", "KILL", sandbox]);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _original?.Dispose();
        if (_client is not null) await _client.DisposeAsync();
    }

    private async Task WaitForOriginalAsync(string version)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (true)
        {
            if (_original!.HasExited)
                throw new IOException($"The original kubelet has exited:\n{File.ReadLines($"{work}/original.log").LastOrDefault()}");
            var status = (await Client.Resource<KubeNode>().GetAsync(null, PeerNode, limit.Token)).Status!;
            var isReady = status.Conditions!.Any(condition => condition is { Type: "Ready", Status: "True" });
            if (isReady && status.NodeInfo!.KubeletVersion == version) return;
            await Task.Delay(TimeSpan.FromSeconds(1), limit.Token);
        }
    }

    private void StartOriginal()
    {
        // Like our kubelet, it shares a CPU cgroup with its container runtime.
        const string Script = $"echo $$ >/sys/fs/cgroup/cpu/mk/{PeerNode}/system/cgroup.procs; exec \"$@\" >>\"$0\" 2>&1";
        _original?.Dispose();
        _original = Process.Start("sh",
        [
            "-c", Script, $"{work}/original.log",
            "nsenter", $"--net=/run/netns/mk-{PeerNode}", $"--mount=/run/mk/mounts/mk-{PeerNode}",
            peer, $"--config={work}/original.yaml", $"--kubeconfig={State}/conf/kubelet-{PeerNode}.conf", $"--hostname-override={PeerNode}",
            "--node-ip=10.89.0.12", $"--root-dir={State}/nodes/{PeerNode}/kubelet", $"--cert-dir={work}/certificates",
        ]);
    }

    private string OriginalConfiguration() => $$"""
        apiVersion: kubelet.config.k8s.io/v1beta1
        kind: KubeletConfiguration
        authentication: {x509: {clientCAFile: {{State}}/pki/ca.crt} }
        tlsCertFile: {{State}}/pki/kubelet-{{PeerNode}}.crt
        tlsPrivateKeyFile: {{State}}/pki/kubelet-{{PeerNode}}.key
        containerRuntimeEndpoint: unix://{{State}}/nodes/{{PeerNode}}/containerd.sock
        cgroupDriver: cgroupfs
        cgroupRoot: /mk/{{PeerNode}}
        enforceNodeAllocatable: []
        failCgroupV1: false
        failSwapOn: false
        protectKernelDefaults: true
        imageGCHighThresholdPercent: 100
        evictionHard: {memory.available: 100Mi}
        serializeImagePulls: false
        clusterDNS: [10.96.0.10]
        clusterDomain: cluster.local
        staticPodPath: {{ManifestFolder(PeerNode)}}
        """;

    private Task<string> MkAsync(params string[] arguments) =>
        RunAsync("env", ["-u", "KUBECONFIG", $"HOME={work}", $"MK_STATE={State}", $"{bundle}/mk", .. arguments]);

    /// <returns>The standard output.</returns>
    private static async Task<string> RunAsync(string program, params string[] arguments)
    {
        var (exitCode, output, errors) = await TryRunAsync(program, arguments);
        return exitCode == 0 ? output : throw new IOException($"{program} {string.Join(' ', arguments)} failed:\n{output}{errors}");
    }

    private static async Task<(int ExitCode, string Output, string Errors)> TryRunAsync(string program, string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEndAsync();
        var errors = process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();
        return (process.ExitCode, await output, await errors);
    }
}
