using System.Collections.Concurrent;
using System.Diagnostics;
using Csi.V1;
using Grpc.Core;
using Capability = Csi.V1.NodeServiceCapability.Types.RPC.Types.Type;

namespace MiniKube.CsiDriver;

/// <summary>The part of the driver that runs on nodes. Every call is idempotent, as the protocol demands.</summary>
public sealed class FolderNode(string data) : Node.NodeBase
{
    private readonly ConcurrentDictionary<string, long> _sizes = new(StringComparer.Ordinal);

    public event Action<string>? Called;

    public long MaxVolumes { get; set; } = 100;

    public override Task<NodeGetInfoResponse> NodeGetInfo(NodeGetInfoRequest request, ServerCallContext context) =>
        Task.FromResult(new NodeGetInfoResponse { NodeId = Environment.MachineName, MaxVolumesPerNode = MaxVolumes });

    public override Task<NodeGetCapabilitiesResponse> NodeGetCapabilities(NodeGetCapabilitiesRequest request, ServerCallContext context)
    {
        Capability[] types = [Capability.StageUnstageVolume, Capability.ExpandVolume, Capability.GetVolumeStats];
        var capabilities = types.Select(type => new NodeServiceCapability { Rpc = new NodeServiceCapability.Types.RPC { Type = type } });
        return Task.FromResult(new NodeGetCapabilitiesResponse { Capabilities = { capabilities } });
    }

    public override async Task<NodeExpandVolumeResponse> NodeExpandVolume(NodeExpandVolumeRequest request, ServerCallContext context)
    {
        Called?.Invoke($"expand {request.VolumeId}");
        if (!await IsMountedAsync(request.VolumePath)) throw new RpcException(new Status(StatusCode.NotFound, "the volume is not mounted"));
        _sizes[request.VolumeId] = request.CapacityRange.RequiredBytes;
        return new NodeExpandVolumeResponse { CapacityBytes = request.CapacityRange.RequiredBytes };
    }

    public override Task<NodeGetVolumeStatsResponse> NodeGetVolumeStats(NodeGetVolumeStatsRequest request, ServerCallContext context)
    {
        var used = new DirectoryInfo(request.VolumePath).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length);
        var size = _sizes.GetValueOrDefault(request.VolumeId, 1L << 30);
        var bytes = new VolumeUsage { Unit = VolumeUsage.Types.Unit.Bytes, Total = size, Used = used, Available = size - used };
        return Task.FromResult(new NodeGetVolumeStatsResponse { Usage = { bytes } });
    }

    public override async Task<NodeStageVolumeResponse> NodeStageVolume(NodeStageVolumeRequest request, ServerCallContext context)
    {
        Called?.Invoke($"stage {request.VolumeId}");
        if (request.VolumeCapability.Block is null) await BindAsync(Folder(request.VolumeId), request.StagingTargetPath);
        return new NodeStageVolumeResponse();
    }

    public override async Task<NodePublishVolumeResponse> NodePublishVolume(NodePublishVolumeRequest request, ServerCallContext context)
    {
        Called?.Invoke($"publish {request.VolumeId}");
        if (request.VolumeCapability.Block is not null)
        {
            if (!File.Exists(request.TargetPath)) await File.WriteAllBytesAsync(request.TargetPath, []);
            await BindAsync(request.VolumeContext["device"], request.TargetPath);
            return new NodePublishVolumeResponse();
        }
        var staged = request.StagingTargetPath.Length > 0;
        if (staged && !await IsMountedAsync(request.StagingTargetPath))
            throw new RpcException(new Status(StatusCode.FailedPrecondition, "the volume is not staged"));
        Directory.CreateDirectory(request.TargetPath);
        await BindAsync(staged ? request.StagingTargetPath : Folder(request.VolumeId), request.TargetPath);
        if (request.Readonly) await RunAsync("mount", "-o", "remount,bind,ro", request.TargetPath);
        return new NodePublishVolumeResponse();
    }

    public override async Task<NodeUnpublishVolumeResponse> NodeUnpublishVolume(
        NodeUnpublishVolumeRequest request, ServerCallContext context)
    {
        Called?.Invoke($"unpublish {request.VolumeId}");
        await UnmountAsync(request.TargetPath);
        if (Directory.Exists(request.TargetPath)) Directory.Delete(request.TargetPath);
        File.Delete(request.TargetPath);
        return new NodeUnpublishVolumeResponse();
    }

    public override async Task<NodeUnstageVolumeResponse> NodeUnstageVolume(NodeUnstageVolumeRequest request, ServerCallContext context)
    {
        Called?.Invoke($"unstage {request.VolumeId}");
        await UnmountAsync(request.StagingTargetPath);
        return new NodeUnstageVolumeResponse();
    }

    private string Folder(string volume) => Directory.CreateDirectory(Path.Combine(data, volume)).FullName;

    private static async Task BindAsync(string source, string target)
    {
        if (!await IsMountedAsync(target)) await RunAsync("mount", "--bind", source, target);
    }

    private static async Task UnmountAsync(string target)
    {
        if (await IsMountedAsync(target)) await RunAsync("umount", target);
    }

    private static async Task<bool> IsMountedAsync(string path) =>
        (await File.ReadAllLinesAsync("/proc/self/mountinfo")).Any(line => line.Split(' ')[4] == path);

    private static async Task RunAsync(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardError = true })!;
        var problem = await process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();
        if (process.ExitCode != 0) throw new RpcException(new Status(StatusCode.Internal, problem.Trim()));
    }
}
