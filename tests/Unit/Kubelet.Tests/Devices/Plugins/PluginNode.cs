using System.Collections.Concurrent;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Kubelet.Devices.Claims;
using Wire = DevicePlugins.V1beta1;

namespace MiniKube.Kubelet.Tests.Devices.Plugins;

/// <summary>The kubelet's side of device plugins, in a folder whose path is too long for the address of a socket.</summary>
internal sealed class PluginNode : IAsyncDisposable
{
    public const string Resource = "example.com/x";
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;
    private readonly List<TestDevicePlugin> _plugins = [];
    private CancellationTokenSource _stop = null!;
    private Task _serving = null!;

    public PluginNode()
    {
        var root = Path.Combine(_folder, new string('n', 110));
        Paths = new KubeletPaths(root, root + "/logs") { Standard = new((StandardPaths.Kubelet, root)) };
        Paths.CreateSharedFolders();
        Start();
    }

    public KubeletPaths Paths { get; }

    /// <summary>Ahead of the real clock, against which gRPC measures deadlines.</summary>
    public FakeTimeProvider Time { get; } = new(DateTimeOffset.UtcNow.AddMinutes(5));

    public DevicePluginParts Parts { get; private set; } = null!;

    public ConcurrentQueue<Pod> Pods { get; } = new();

    public ConcurrentQueue<string> Woken { get; } = new();

    public List<ClaimRecord> Claims { get; } = [];

    public static async Task UntilAsync(Func<bool> condition)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (!condition()) await Task.Delay(5, patience.Token);
    }

    public static async Task<T> CallAsync<T>(string folder, Func<ChannelBase, AsyncUnaryCall<T>> call)
    {
        using var socket = Inode.At(folder + "/kubelet.sock");
        using var channel = GrpcChannels.Open("unix://" + socket.Path, new() { ConnectTimeout = TimeSpan.FromMinutes(2) });
        return await call(channel);
    }

    public Task UntilCountAsync(int capacity, int healthy) =>
        UntilAsync(() => Parts.Count(null).Contains(new DeviceCount(Resource, capacity, healthy)));

    public TestDevicePlugin NewPlugin(string devices, Wire.DevicePluginOptions? options = null)
    {
        _plugins.Add(new TestDevicePlugin($"{Paths.DevicePlugins}/{_plugins.Count}.sock") { Options = options ?? new() });
        _plugins[^1].List(devices);
        return _plugins[^1];
    }

    public async Task<TestDevicePlugin> AddPluginAsync(string devices, Wire.DevicePluginOptions? options = null)
    {
        var plugin = NewPlugin(devices, options);
        await RegisterAsync(new() { Version = "v1beta1", ResourceName = Resource, Endpoint = Path.GetFileName(plugin.Socket) });
        await UntilCountAsync(devices.Length, devices.Length);
        return plugin;
    }

    public Task RegisterAsync(Wire.RegisterRequest request) =>
        CallAsync(Paths.DevicePlugins, channel => new Wire.Registration.RegistrationClient(channel).RegisterAsync(request));

    /// <summary>Like <see cref="StartContainersAsync"/>, in a new sandbox.</summary>
    public async Task<string> StartAsync(Pod pod)
    {
        await Parts.Source.PrepareAsync(pod, default);
        return await StartContainersAsync(pod);
    }

    /// <returns>The devices of each container, separated by spaces.</returns>
    public async Task<string> StartContainersAsync(Pod pod)
    {
        var devices = new List<string>();
        foreach (var container in (pod.Spec!.InitContainers ?? []).Concat(pod.Spec.Containers!))
            devices.AddRange((await Parts.Source.EditsAsync(pod, container, default)).Environment.Select(variable => variable.Value));
        return string.Join(' ', devices);
    }

    public async Task RestartAsync()
    {
        await StopAsync();
        Start();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        foreach (var plugin in _plugins) await plugin.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private void Start()
    {
        _stop = new();
        Parts = new DevicePluginParts(Paths, new MetricRegistry(includeProcess: false), NullLoggerFactory.Instance, Time)
        {
            ListPods = () => Pods,
            ClaimsOf = (_, _) => Claims,
            WakePod = Woken.Enqueue,
            WakeNode = () => Woken.Enqueue("node"),
        };
        Parts.Listen();
        _serving = Task.WhenAll(Parts.RegistrationServer.RunAsync(_stop.Token), Parts.PodResourcesServer.RunAsync(_stop.Token));
    }

    private async Task StopAsync()
    {
        await _stop.CancelAsync();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Parts.Dispose();
        _stop.Dispose();
    }
}
