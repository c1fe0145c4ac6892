using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Machinery.Grpc.Client;
using Wire = DevicePlugins.V1beta1;

namespace MiniKube.Node.Kubelet.Devices.Plugins;

/// <summary>The calls to one run of a device plugin. Failures are <see cref="DeviceException"/>s.</summary>
internal sealed class PluginConnection : IDisposable
{
    private const int MaxConnectAttempts = 100;
    private static readonly TimeSpan ConnectPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ShortCall = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LongCall = TimeSpan.FromMinutes(2);
    private readonly Inode _socket;
    private readonly GrpcChannel _channel;
    private readonly Wire.DevicePlugin.DevicePluginClient _client;
    private readonly TimeProvider _time;

    private PluginConnection(string resource, string socket, TimeProvider time)
    {
        // The path of the descriptor fits into a socket's address, and never leads to a later socket of the same name.
        (Resource, _socket, _time) = (resource, Inode.At(socket), time);
        _channel = GrpcChannels.Open("unix://" + _socket.Path);
        _client = new(_channel);
    }

    public string Resource { get; }

    public Wire.DevicePluginOptions Options { get; private set; } = new();

    /// <summary>Waits ten seconds for the socket, because a plugin may register before it listens.</summary>
    public static async Task<PluginConnection> OpenAsync(string resource, string socket, TimeProvider time,
        CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            PluginConnection? plugin = null;
            try
            {
                plugin = new PluginConnection(resource, socket, time);
                plugin.Options = await plugin._client.GetDevicePluginOptionsAsync(new(), plugin.Within(ShortCall, cancellationToken));
                return plugin;
            }
            catch (Exception e) when (e is IOException or RpcException)
            {
                plugin?.Dispose();
                cancellationToken.ThrowIfCancellationRequested();
                if (e is RpcException { StatusCode: not StatusCode.Unavailable })
                    throw new DeviceException($"failed to get device plugin options: {Describe(e)}");
                if (attempt == MaxConnectAttempts) throw new DeviceException($"failed to dial device plugin at {socket}: {Describe(e)}");
            }
            await Task.Delay(ConnectPause, time, cancellationToken);
        }
    }

    /// <summary>Passes on each list of devices, until the plugin goes away or this is disposed of.</summary>
    /// <returns>Why it has ended.</returns>
    public async Task<string> WatchAsync(Action<IReadOnlyList<Wire.Device>> listed, CancellationToken cancellationToken)
    {
        try
        {
            using var call = _client.ListAndWatch(new(), cancellationToken: cancellationToken);
            while (await call.ResponseStream.MoveNext(cancellationToken)) listed(call.ResponseStream.Current.Devices);
            return "it has ended ListAndWatch";
        }
        catch (Exception e) when (e is RpcException or ObjectDisposedException or OperationCanceledException)
        {
            return Describe(e);
        }
    }

    public async Task<IEnumerable<string>> PreferAsync(Wire.ContainerPreferredAllocationRequest request,
        CancellationToken cancellationToken)
    {
        if (!Options.GetPreferredAllocationAvailable) return [];
        var response = await CallAsync("GetPreferredAllocation", Within(ShortCall, cancellationToken),
            call => _client.GetPreferredAllocationAsync(new() { ContainerRequests = { request } }, call));
        return response.ContainerResponses.Take(1).SelectMany(container => container.DeviceIDs);
    }

    public async Task<Wire.ContainerAllocateResponse> AllocateAsync(string[] devices, CancellationToken cancellationToken)
    {
        var request = new Wire.AllocateRequest { ContainerRequests = { new Wire.ContainerAllocateRequest { DevicesIds = { devices } } } };
        var response = await CallAsync("Allocate", Within(LongCall, cancellationToken), call => _client.AllocateAsync(request, call));
        return response.ContainerResponses.FirstOrDefault()
            ?? throw new DeviceException($"device plugin {Resource}: Allocate failed due to a response without containers");
    }

    public Task PreStartAsync(string[] devices, CancellationToken cancellationToken) => CallAsync("PreStartContainer",
        Within(ShortCall, cancellationToken), call => _client.PreStartContainerAsync(new() { DevicesIds = { devices } }, call));

    public void Dispose()
    {
        _channel.Dispose();
        _socket.Dispose();
    }

    private static string Describe(Exception e) =>
        e is RpcException rpc ? $"rpc error: code = {rpc.StatusCode} desc = {rpc.Status.Detail}" : e.Message;

    private CallOptions Within(TimeSpan limit, CancellationToken cancellationToken) =>
        new(deadline: (_time.GetUtcNow() + limit).UtcDateTime, cancellationToken: cancellationToken);

    private async Task<T> CallAsync<T>(string name, CallOptions options, Func<CallOptions, AsyncUnaryCall<T>> call)
    {
        try
        {
            return await call(options);
        }
        catch (Exception e) when (e is RpcException or ObjectDisposedException)
        {
            options.CancellationToken.ThrowIfCancellationRequested();
            throw new DeviceException($"device plugin {Resource}: {name} failed due to {Describe(e)}");
        }
    }
}
