using Grpc.Net.Client;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Recovery;
using MiniKube.Node.Kubelet.Runtime;
using MiniKube.Store.Tests;
using Runtime.V1;

namespace MiniKube.Integration.Tests.Node;

/// <summary>The real containerd on a disk of its own, and the part of a default kubelet that pulls.</summary>
internal sealed class CriNode : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private ChildProcess? _containerd;
    private GrpcChannel? _channel;
    private RepairedPulls? _pulls;

    public string Registries => ContainerdProcess.RegistryFolder(1, Paths);

    public string Root => Path.Combine(Paths.Node(1), "containerd");

    /// <summary>Paces the checks of each pull's progress.</summary>
    public TimeProvider WatchdogTime { get; init; } = TimeProvider.System;

    public CriRuntime Runtime { get; private set; } = null!;

    public IImagePulls Pulls => _pulls!;

    public ImageAccess Access => field ??= new(_folder["access"]);

    private ClusterPaths Paths => new(_folder.Path);

    /// <param name="environment">That of containerd.</param>
    public async Task StartAsync(params (string Name, string Value)[] environment)
    {
        if (!File.Exists(_folder["disk"])) await RunAsync("mkfs.ext4", "-q", _folder["disk"], "128M");
        Directory.CreateDirectory(Root);
        await RunAsync("mount", "-o", "loop,commit=600", _folder["disk"], Root);
        _containerd = await RunningContainerd.StartAsync(Paths, environment: environment);
        _channel?.Dispose(); // not earlier, because an interrupted pull still uses it
        _channel = CriRuntime.Connect(Paths.ContainerdSocket(1));
        var watchdog = new PullWatchdog(_channel, new RuntimeProcess(Paths.ContainerdSocket(1)), WatchdogTime);
        Runtime = new CriRuntime(_channel, TimeProvider.System) { Watchdog = watchdog };
        await _containerd.WaitUntilAsync(() => RespondsAsync(Runtime));
        var repair = new ImageRepair(_channel, TimeProvider.System, NullLogger.Instance);
        await repair.StartAsync(isIdle: true, default);
        _pulls = new RepairedPulls(new RuntimePulls(Runtime, Access), repair);
    }

    public Task<Image> PullAsync(string name, AuthConfig? credentials = null) =>
        _pulls!.PullAsync(new(new Pod { Metadata = new() { Uid = "pod" } }, ImageName.Parse(name)!, credentials, new()), default);

    public Task<bool> IsIntactAsync(Image image) => _pulls!.EnsureIntactAsync(image, default);

    public Task CtrAsync(params string[] arguments) => RunAsync("ctr", ["-a", Paths.ContainerdSocket(1), "-n", "k8s.io", .. arguments]);

    public async Task CollectGarbageAsync()
    {
        await CtrAsync("leases", "create", "--id", "collection");
        await CtrAsync("leases", "delete", "--sync", "collection");
    }

    public Task WaitUntilAsync(Func<bool> condition) => _containerd!.WaitUntilAsync(() => Task.FromResult(condition()));

    /// <summary>The files of this name in all unpacked layers.</summary>
    public string[] Unpacked(string name) => [.. Directory.GetDirectories($"{Root}/io.containerd.snapshotter.v1.overlayfs/snapshots")
        .Select(folder => $"{folder}/fs/{name}").Where(File.Exists)];

    /// <summary>Stops the node. Its disk keeps only what the kernel has written to it so far.</summary>
    public async Task CutPowerAsync()
    {
        await RunAsync("kill", "-STOP", $"{_containerd!.Id}");
        await RunAsync("cp", "--sparse=always", _folder["disk"], _folder["cut"]);
        await StopAsync();
        File.Move(_folder["cut"], _folder["disk"], overwrite: true);
    }

    public async Task StopAsync()
    {
        if (_containerd is null) return;
        _containerd.Kill();
        await _containerd.DisposeAsync();
        _containerd = null;
        await RunAsync("umount", "--recursive", Root);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _channel?.Dispose();
        _folder.Dispose();
    }

    private static async Task<bool> RespondsAsync(CriRuntime runtime)
    {
        try
        {
            await runtime.ListImagesAsync(default);
            return true;
        }
        catch (RuntimeException)
        {
            return false;
        }
    }

    private static async Task RunAsync(string program, params string[] arguments)
    {
        var result = await Tool.RunAsync(program, arguments);
        Assert.True(result.ExitCode == 0, result.ToString());
    }
}
