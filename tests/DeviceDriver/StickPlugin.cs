using DevicePlugins.V1beta1;
using Grpc.Core;
using MiniKube.Machinery.Grpc.Client;

namespace MiniKube.DeviceDriver;

/// <summary>A device plugin with two devices.</summary>
internal sealed class StickPlugin(string hostDevice) : DevicePlugin.DevicePluginBase
{
    public const string SocketFile = $"{Folder}/{Endpoint}";
    private const string Folder = "/var/lib/kubelet/device-plugins";
    private const string Endpoint = "stick.sock";
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    /// <summary>Starts again when its socket is removed, which is how a new kubelet asks plugins to register.</summary>
    public async Task RunAsync()
    {
        while (true)
        {
            await using var server = SocketServer.Create(SocketFile, this);
            await server.StartAsync();
            for (var isRegistered = false; File.Exists(SocketFile); await Task.Delay(Interval))
            {
                if (server.Lifetime.ApplicationStopping.IsCancellationRequested) return;
                isRegistered = isRegistered || await TryRegisterAsync();
            }
        }
    }

    public override Task<DevicePluginOptions> GetDevicePluginOptions(Empty request, ServerCallContext context) =>
        Task.FromResult(new DevicePluginOptions());

    public override async Task ListAndWatch(
        Empty request, IServerStreamWriter<ListAndWatchResponse> responseStream, ServerCallContext context)
    {
        var devices = Enumerable.Range(0, 2).Select(index => new Device { ID = $"stick-{index}", Health = "Healthy" });
        await responseStream.WriteAsync(new ListAndWatchResponse { Devices = { devices } }, context.CancellationToken);
        await Task.Delay(Timeout.Infinite, context.CancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public override Task<AllocateResponse> Allocate(AllocateRequest request, ServerCallContext context) =>
        Task.FromResult(new AllocateResponse { ContainerResponses = { request.ContainerRequests.Select(EditsFor) } });

    private ContainerAllocateResponse EditsFor(ContainerAllocateRequest container) => new()
    {
        Devices =
        {
            container.DevicesIds.Select(id => new DeviceSpec { ContainerPath = $"/dev/{id}", HostPath = hostDevice, Permissions = "r" }),
        },
    };

    private static async Task<bool> TryRegisterAsync()
    {
        using var channel = GrpcChannels.Open($"unix://{Folder}/kubelet.sock");
        try
        {
            await new Registration.RegistrationClient(channel).RegisterAsync(
                new RegisterRequest { Version = "v1beta1", Endpoint = Endpoint, ResourceName = "example.com/stick" });
            return true;
        }
        catch (RpcException e)
        {
            await Console.Error.WriteLineAsync($"cannot register: {e.Status.Detail}");
            return false;
        }
    }
}
