using System.Collections.Concurrent;
using System.Threading.Channels;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Kubelet.Server.Sockets;
using Wire = DevicePlugins.V1beta1;

namespace MiniKube.Kubelet.Tests.Devices.Plugins;

/// <summary>A device plugin on a real socket. It prefers an unknown device, and then the last ones.</summary>
internal sealed class TestDevicePlugin : Wire.DevicePlugin.DevicePluginBase, IAsyncDisposable
{
    private readonly Channel<Wire.ListAndWatchResponse> _lists = Channel.CreateUnbounded<Wire.ListAndWatchResponse>();
    private readonly CancellationTokenSource _stop = new();
    private readonly NodeSocket _socket;
    private readonly Task _serving;

    public TestDevicePlugin(string path)
    {
        Socket = path;
        _socket = new NodeSocket(path, new Microsoft.Extensions.Time.Testing.FakeTimeProvider(), NullLogger.Instance);
        _socket.Listen();
        _serving = new SocketServer(_socket, () => Wire.DevicePlugin.BindService(this), NullLoggerFactory.Instance).RunAsync(_stop.Token);
    }

    public string Socket { get; }

    public Wire.DevicePluginOptions Options { get; init; } = new();

    public ConcurrentQueue<string> Calls { get; } = new();

    public bool IsBroken { get; set; }

    /// <summary>Each letter is a device.</summary>
    public void List(string healthy, string unhealthy = "") => _lists.Writer.TryWrite(new()
    {
        Devices = { healthy.Select(id => Device(id, "Healthy")), unhealthy.Select(id => Device(id, "Unhealthy")) },
    });

    public void EndList() => _lists.Writer.TryComplete();

    public override Task<Wire.DevicePluginOptions> GetDevicePluginOptions(Wire.Empty request, ServerCallContext context) =>
        Task.FromResult(Options);

    public override async Task ListAndWatch(Wire.Empty request, IServerStreamWriter<Wire.ListAndWatchResponse> responseStream,
        ServerCallContext context)
    {
        await foreach (var list in _lists.Reader.ReadAllAsync(context.CancellationToken)) await responseStream.WriteAsync(list);
    }

    public override Task<Wire.PreferredAllocationResponse> GetPreferredAllocation(Wire.PreferredAllocationRequest request,
        ServerCallContext context)
    {
        var last = request.ContainerRequests[0].AvailableDeviceIDs.Reverse();
        var response = new Wire.ContainerPreferredAllocationResponse { DeviceIDs = { "unknown", last } };
        return Task.FromResult(new Wire.PreferredAllocationResponse { ContainerResponses = { response } });
    }

    public override Task<Wire.AllocateResponse> Allocate(Wire.AllocateRequest request, ServerCallContext context)
    {
        if (IsBroken) throw new RpcException(new(StatusCode.Internal, "no firmware"));
        var ids = string.Concat(request.ContainerRequests[0].DevicesIds);
        Calls.Enqueue("Allocate " + ids);
        var response = new Wire.ContainerAllocateResponse
        {
            Envs = { ["IDS"] = ids },
            Annotations = { ["example.com/ids"] = ids },
            Mounts = { new Wire.Mount { ContainerPath = "/lib/x", HostPath = "/var/lib/kubelet/device-plugins/x", ReadOnly = true } },
            Devices = { new Wire.DeviceSpec { ContainerPath = "/dev/x", HostPath = "/dev/zero", Permissions = "rw" } },
            CdiDevices = { new Wire.CDIDevice { Name = "example.com/x=" + ids } },
        };
        return Task.FromResult(new Wire.AllocateResponse { ContainerResponses = { response } });
    }

    public override Task<Wire.PreStartContainerResponse> PreStartContainer(Wire.PreStartContainerRequest request, ServerCallContext context)
    {
        Calls.Enqueue("PreStart " + string.Concat(request.DevicesIds));
        return Task.FromResult(new Wire.PreStartContainerResponse());
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _socket.Dispose();
        _stop.Dispose();
    }

    private static Wire.Device Device(char id, string health) =>
        new() { ID = id.ToString(), Health = health, Topology = new() { Nodes = { new Wire.NUMANode { ID = 1 } } } };
}
