using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Node.Kubelet.Model;
using Capability = Csi.V1.NodeServiceCapability.Types.RPC.Types.Type;

namespace MiniKube.Node.Kubelet.Volumes.Types.Csi;

/// <summary>A CSI driver that has registered itself on this node. Every call throws <see cref="VolumeException"/> with the driver's own
/// words.</summary>
public sealed class CsiDriver : IDisposable
{
    /// <summary>For drivers and their registration, whose answers are all short.</summary>
    internal static readonly ChannelSettings Connection = new() { MaxReceiveMessageSize = 16 * 1024 };

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(2);
    private readonly GrpcChannel _channel;
    private readonly CsiV1.Node.NodeClient _node;
    private readonly TimeProvider _time;
    private readonly StandardPaths _view;
    private TimeSpan _timeout = ConnectTimeout;
    private HashSet<Capability> _capabilities = [];

    private CsiDriver(string name, string endpoint, StandardPaths standard, TimeProvider time)
    {
        Name = name;
        _time = time;
        _view = standard.ToOwn(endpoint) == endpoint ? new() : standard;
        _channel = GrpcChannels.Open("unix://" + standard.ToOwn(endpoint), Connection);
        _node = new CsiV1.Node.NodeClient(_channel);
    }

    public string Name { get; }

    /// <summary>What the driver calls this node, and how many volumes it can have.</summary>
    public CsiV1.NodeGetInfoResponse Info { get; private set; } = new();

    /// <summary>Whether volumes are staged once per node before they are published to pods.</summary>
    public bool Stages => _capabilities.Contains(Capability.StageUnstageVolume);

    /// <summary>Whether the driver mounts volumes for a group by itself.</summary>
    public bool MountsForGroup => _capabilities.Contains(Capability.VolumeMountGroup);

    /// <summary>Whether the driver tells one writing pod from several on the same node.</summary>
    public bool KnowsSingleWriter => _capabilities.Contains(Capability.SingleNodeMultiWriter);

    /// <summary>Whether the node has a part in growing a volume, such as resizing its file system.</summary>
    public bool Expands => _capabilities.Contains(Capability.ExpandVolume);

    public bool HasStats => _capabilities.Contains(Capability.GetVolumeStats);

    /// <param name="endpoint">The path of its socket.</param>
    public static async Task<CsiDriver> ConnectAsync(string name, string endpoint, StandardPaths standard, TimeProvider time,
        CancellationToken cancellationToken)
    {
        var driver = new CsiDriver(name, endpoint, standard, time);
        try
        {
            driver.Info = await driver.CallAsync(o => driver._node.NodeGetInfoAsync(new CsiV1.NodeGetInfoRequest(), o), cancellationToken);
            if (PluginRules.WhyRefused(driver.Info) is { } problem) throw new VolumeException(problem);
            var answer = await driver.CallAsync(
                o => driver._node.NodeGetCapabilitiesAsync(new CsiV1.NodeGetCapabilitiesRequest(), o), cancellationToken);
            driver._capabilities = [.. answer.Capabilities.Select(c => c.Rpc?.Type ?? Capability.Unknown)];
            driver._timeout = CallTimeout;
            return driver;
        }
        catch
        {
            driver.Dispose();
            throw;
        }
    }

    /// <summary>Asks again how many volumes the node can have. The rest of <see cref="Info"/> cannot change.</summary>
    internal async Task UpdateLimitAsync(CancellationToken cancellationToken)
    {
        var now = await CallAsync(o => _node.NodeGetInfoAsync(new CsiV1.NodeGetInfoRequest(), o), cancellationToken, ConnectTimeout);
        Info = new CsiV1.NodeGetInfoResponse(Info) { MaxVolumesPerNode = now.MaxVolumesPerNode };
    }

    /// <summary>A path of the node as requests must name it. A driver that has registered with a socket in <c>/var/lib/kubelet</c>
    /// has the kubelet's folder mounted there.</summary>
    public string PathOf(string path) => _view.ToStandard(path);

    public Task StageAsync(CsiV1.NodeStageVolumeRequest request, CancellationToken cancellationToken) =>
        CallAsync(o => _node.NodeStageVolumeAsync(request, o), cancellationToken);

    public Task PublishAsync(CsiV1.NodePublishVolumeRequest request, CancellationToken cancellationToken) =>
        CallAsync(o => _node.NodePublishVolumeAsync(request, o), cancellationToken);

    public Task UnpublishAsync(string handle, string target, CancellationToken cancellationToken) => CallAsync(o =>
        _node.NodeUnpublishVolumeAsync(new CsiV1.NodeUnpublishVolumeRequest { VolumeId = handle, TargetPath = PathOf(target) }, o),
        cancellationToken);

    public Task UnstageAsync(string handle, string staging, CancellationToken cancellationToken) => CallAsync(o =>
        _node.NodeUnstageVolumeAsync(new CsiV1.NodeUnstageVolumeRequest { VolumeId = handle, StagingTargetPath = PathOf(staging) }, o),
        cancellationToken);

    public Task ExpandAsync(CsiV1.NodeExpandVolumeRequest request, CancellationToken cancellationToken) =>
        CallAsync(o => _node.NodeExpandVolumeAsync(request, o), cancellationToken);

    public async Task<VolumeUsage> MeasureAsync(CsiV1.NodeGetVolumeStatsRequest request, CancellationToken cancellationToken)
    {
        var response = await CallAsync(o => _node.NodeGetVolumeStatsAsync(request, o), cancellationToken);
        if (response.Usage.Count == 0) throw new VolumeException($"driver {Name} has reported no usage");
        return new VolumeUsage(Amounts(CsiV1.VolumeUsage.Types.Unit.Bytes), Amounts(CsiV1.VolumeUsage.Types.Unit.Inodes));

        VolumeAmounts Amounts(CsiV1.VolumeUsage.Types.Unit unit) =>
            response.Usage.Where(u => u.Unit == unit).Select(u => new VolumeAmounts(u.Available, u.Total, u.Used)).FirstOrDefault();
    }

    public void Dispose() => _channel.Dispose();

    private async Task<T> CallAsync<T>(Func<CallOptions, AsyncUnaryCall<T>> start, CancellationToken cancellationToken,
        TimeSpan? timeout = null)
    {
        var deadline = (_time.GetUtcNow() + (timeout ?? _timeout)).UtcDateTime;
        try
        {
            using var call = start(new CallOptions(deadline: deadline, cancellationToken: cancellationToken));
            return await call.ResponseAsync;
        }
        catch (RpcException e)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new VolumeException($"rpc error: code = {e.StatusCode} desc = {PluginRules.Shorten(e.Status.Detail)}", e);
        }
        catch (ObjectDisposedException e)
        {
            throw new VolumeException($"driver {Name} is not registered any more", e);
        }
    }
}
