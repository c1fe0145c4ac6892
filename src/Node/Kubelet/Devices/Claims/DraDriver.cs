using Dra.Health;
using Dra.V1;
using Grpc.Core;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.Types.Csi;
using BetaClient = Dra.V1Beta1.DRAPlugin.DRAPluginClient;

namespace MiniKube.Node.Kubelet.Devices.Claims;

/// <summary>One registered instance of a DRA driver. A caller cannot cancel a call, because the driver might go on preparing a claim after
/// it has been told to unprepare it.</summary>
/// <param name="service"><see cref="V1"/> or <see cref="V1Beta1"/>.</param>
/// <param name="changed">Told when <see cref="IsConnected"/> or the health of a device has changed.</param>
internal sealed class DraDriver(string name, string service, PluginChannel connection, DraMetrics metrics, TimeProvider time,
    Action changed) : IDisposable
{
    public const string V1 = "v1.DRAPlugin";
    public const string V1Beta1 = "v1beta1.DRAPlugin";
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(5);
    private readonly DRAPlugin.DRAPluginClient _client = new(connection.Channel);
    private readonly BetaClient _beta = new(connection.Channel);
    private readonly DRAResourceHealth.DRAResourceHealthClient _health = new(connection.Channel);
    private volatile bool _isConnected = true;
    private volatile bool _isDisposed;

    public string Name => name;

    /// <summary>False if the latest attempt to reach it has failed.</summary>
    public bool IsConnected => _isConnected;

    public HealthReports Health { get; } = new(time, changed);

    /// <returns>The devices of each claim, by its UID.</returns>
    /// <exception cref="DeviceException">At least one claim is not prepared.</exception>
    public async Task<ILookup<string, PreparedDevice>> PrepareAsync(IReadOnlyList<ClaimRecord> claims)
    {
        const string Method = "NodePrepareResources";
        var request = new NodePrepareResourcesRequest { Claims = { claims.Select(Reference) } };
        var response = await CallAsync(Method,
            o => service == V1 ? _client.NodePrepareResourcesAsync(request, o) : _beta.NodePrepareResourcesAsync(request, o));
        RequireSuccess(Method, claims, uid => response.Claims.GetValueOrDefault(uid)?.Error);
        return response.Claims.SelectMany(claim => claim.Value.Devices, (claim, device) => (claim.Key, Device: device))
            .ToLookup(pair => pair.Key, pair => Describe(pair.Device));
    }

    /// <exception cref="DeviceException">At least one claim may still be prepared.</exception>
    public async Task UnprepareAsync(IReadOnlyList<ClaimRecord> claims)
    {
        const string Method = "NodeUnprepareResources";
        var request = new NodeUnprepareResourcesRequest { Claims = { claims.Select(Reference) } };
        var response = await CallAsync(Method,
            o => service == V1 ? _client.NodeUnprepareResourcesAsync(request, o) : _beta.NodeUnprepareResourcesAsync(request, o));
        RequireSuccess(Method, claims, uid => response.Claims.GetValueOrDefault(uid)?.Error);
    }

    /// <summary>Watches the health of the devices until disposed. This also notices a driver that has died and left its sockets behind,
    /// even if it has no health service.</summary>
    public async Task MonitorAsync()
    {
        while (!_isDisposed)
        {
            var (watch, pause) = (WatchHealthAsync(), Task.Delay(WatchInterval, time));
            if (await Task.WhenAny(watch, pause) == pause) SetConnected(true);
            SetConnected(await watch);
            Health.Clear();
            await pause;
        }
    }

    /// <summary>Ends all calls.</summary>
    public void Dispose()
    {
        _isDisposed = true;
        connection.Dispose();
        Health.Dispose();
    }

    /// <returns>Whether it was the driver that ended the stream.</returns>
    private async Task<bool> WatchHealthAsync()
    {
        try
        {
            using var call = _health.NodeWatchResources(new NodeWatchResourcesRequest());
            while (await call.ResponseStream.MoveNext()) Health.Update(call.ResponseStream.Current.Devices);
            return true;
        }
        catch (Exception e) when (e is RpcException or ObjectDisposedException or IOException or OperationCanceledException)
        {
            return IsAnswer(e);
        }
    }

    private async Task<T> CallAsync<T>(string method, Func<CallOptions, AsyncUnaryCall<T>> start)
    {
        var (began, status) = (time.GetTimestamp(), Grpc.Core.Status.DefaultSuccess);
        try
        {
            using var call = start(new CallOptions(deadline: (time.GetUtcNow() + CallTimeout).UtcDateTime));
            return await call;
        }
        catch (Exception e) when (e is RpcException or ObjectDisposedException)
        {
            status = (e as RpcException)?.Status ?? Grpc.Core.Status.DefaultCancelled;
            throw new DeviceException($"{method}: rpc error: code = {status.StatusCode} desc = {PluginRules.Shorten(status.Detail)}");
        }
        finally
        {
            metrics.CountCall(name, $"/k8s.io.kubelet.pkg.apis.dra.{service}/{method}", status.StatusCode, began);
        }
    }

    /// <summary>Only an error that the client has raised itself has a cause.</summary>
    private static bool IsAnswer(Exception error) => error is RpcException { Status.DebugException: null };

    private void SetConnected(bool isConnected)
    {
        if (_isConnected == isConnected || _isDisposed) return;
        _isConnected = isConnected;
        changed();
    }

    /// <param name="errorOf">Null for a claim that the response does not mention.</param>
    private static void RequireSuccess(string method, IReadOnlyList<ClaimRecord> claims, Func<string, string?> errorOf)
    {
        foreach (var claim in claims)
        {
            if (errorOf(claim.Uid) is { Length: > 0 } error)
                throw new DeviceException($"{method} failed for ResourceClaim {claim.Name}: {PluginRules.Shorten(error)}");
        }
        if (claims.Count(claim => errorOf(claim.Uid) is null) is > 0 and var skipped)
            throw new DeviceException($"{method} skipped {skipped} ResourceClaims");
    }

    private static Claim Reference(ClaimRecord claim) => new() { Namespace = claim.Namespace, Name = claim.Name, Uid = claim.Uid };

    private PreparedDevice Describe(Device device) => new(name, device.PoolName, device.DeviceName, [.. device.RequestNames],
        [.. device.CdiDeviceIds], device.HasShareId ? device.ShareId : null);
}
