using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Kubelet.Volumes.Expansion;

namespace MiniKube.Kubelet.Tests.Volumes;

public sealed class ExpansionTests : IDisposable, IEventRecorder, IVolumeType
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mk-expansion-");
    private readonly ResolvedVolume _volume = VolumeSamples.Claimed(new() { Capacity = Size(100), Csi = new() { Driver = "d" } });
    private readonly TestTime _time = new();
    private readonly MetricRegistry _registry = new(includeProcess: false);
    private readonly List<string> _calls = [], _events = [];
    private readonly StoredObjects _objects;
    private readonly VolumeRecords _records;
    private readonly ExpandingLifecycle _kubelet;
    private Action? _duringCall;

    public ExpansionTests()
    {
        _objects = VolumeSamples.Objects(_volume);
        _records = new VolumeRecords(new KubeletPaths(_folder.FullName, _folder.FullName), NullLogger.Instance);
        var metrics = new VolumeMetrics(_registry, _records, _time);
        _kubelet = new ExpandingLifecycle(new VolumeLifecycle([this], _records, metrics), _records,
            new NodeExpander(_objects, this, metrics, "node-1", _time), _time, NullLogger.Instance);
        Claim = Claim with { Status = new() { Capacity = Size(100) } };
    }

    string IVolumeType.Name => "kubernetes.io/csi";

    private PersistentVolumeClaim Claim
    {
        get => (PersistentVolumeClaim)_objects.Objects[^1];
        set => _objects.Objects[^1] = value;
    }

    /// <summary>The claim's capacity, state and conditions.</summary>
    private string Summary => string.Join(' ', (IEnumerable<string>)[$"{Claim.Status!.Capacity!["storage"]}",
        .. Claim.Status.AllocatedResourceStatuses?.Values ?? [], .. Claim.Status.Conditions?.Select(c => c.Type) ?? []]);

    public void Dispose() => _folder.Delete(recursive: true);

    void IEventRecorder.Event(IKubeObject about, string type, string reason, string message) => _events.Add($"{type} {reason}: {message}");

    bool IVolumeType.Handles(ResolvedVolume volume) => true;

    Task<MountedVolume> IVolumeType.PublishAsync(VolumeContext context, CancellationToken cancellationToken) =>
        Task.FromResult(new MountedVolume("/v") { Expand = (bytes, _) => GrowAsync(bytes) });

    [Fact]
    public async Task A_volume_grows_when_it_is_mounted()
    {
        Resize("NodeResizePending");
        await MountAsync(_volume);
        Assert.Equal(["to 200 from 100 NodeResizeInProgress FileSystemResizePending"], _calls);
        Assert.Equal("200", Summary);
        Assert.Contains("Normal FileSystemResizeSuccessful: MountVolume.NodeExpandVolume succeeded for volume \"pv\" node-1", _events);
    }

    [Theory]
    [InlineData("NodeResizePending", StatusCode.OK, 1, "200")]
    [InlineData("NodeResizeInProgress", StatusCode.OK, 1, "200")]
    [InlineData("ControllerResizeInProgress", StatusCode.OK, 0, "100 ControllerResizeInProgress FileSystemResizePending")]
    [InlineData("NodeResizePending", StatusCode.Unavailable, 2, "100 NodeResizeInProgress FileSystemResizePending")]
    [InlineData("NodeResizePending", StatusCode.Internal, 2, "100 NodeResizeInProgress FileSystemResizePending NodeResizeError")]
    [InlineData("NodeResizePending", StatusCode.FailedPrecondition, 1, "100 NodeResizeInProgress FileSystemResizePending NodeResizeError")]
    [InlineData("NodeResizePending", StatusCode.OutOfRange, 1, "100 NodeResizeInfeasible FileSystemResizePending NodeResizeError")]
    public async Task A_volume_in_use_follows_its_claim(string state, StatusCode response, int calls, string expected)
    {
        await MountAsync(_volume);
        Resize(state);
        if (response != StatusCode.OK) _duringCall = () => throw new VolumeException("no", new RpcException(new(response, "")));
        await CheckTwiceAsync();
        Assert.Equal((calls, expected), (_calls.Count, Summary));
    }

    [Fact]
    public async Task An_older_resizer_only_enlarges_the_PersistentVolume()
    {
        await MountAsync(_volume);
        _objects.Objects[^2] = _volume.Persistent! with { Spec = _volume.Persistent.Spec! with { Capacity = Size(200) } };
        await CheckTwiceAsync();
        Assert.Equal(("to 200 from 100", "200"), (Assert.Single(_calls), Summary));
    }

    [Theory]
    [InlineData("ReadWriteMany", 1)]
    [InlineData("ReadWriteOnce", 0)]
    public async Task Each_node_grows_a_shared_volume(string mode, int calls)
    {
        await MountAsync(_volume);
        Claim = Claim with { Spec = new() { AccessModes = [mode] } };
        Claim = Claim with { Status = new() { Capacity = Size(200), AllocatedResources = Size(200) } };
        await CheckTwiceAsync();
        Assert.Equal(calls, _calls.Count);
    }

    [Fact]
    public async Task A_status_that_could_not_be_written_is_written_later()
    {
        Resize("NodeResizePending");
        _duringCall = () => _objects.Away = true;
        await MountAsync(_volume);
        (_duringCall, _objects.Away) = (null, false);
        await CheckTwiceAsync();
        Assert.Equal((2, "200"), (_calls.Count, Summary));
    }

    [Fact]
    public async Task A_read_only_volume_gets_a_warning_instead()
    {
        Resize("NodeResizePending");
        var readOnly = _volume.Volume with { PersistentVolumeClaim = new() { ClaimName = "data", ReadOnly = true } };
        await MountAsync(_volume with { Volume = readOnly });
        Assert.Empty(_calls);
        Assert.StartsWith("Warning FileSystemResizeFailed", _events[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_volume_is_counted_and_checked_only_while_it_is_mounted()
    {
        await MountAsync(_volume);
        await MountAsync(_volume);
        var lines = _registry.Render().Split('\n');
        Assert.Contains("""volume_manager_total_volumes{plugin_name="kubernetes.io/csi:d",state="actual_state_of_world"} 1""", lines);
        Assert.Contains("""storage_operation_duration_seconds_count{migrated="false",operation_name="volume_mount","""
            + """status="success",volume_plugin="kubernetes.io/csi:d"} 1""", lines);
        await _kubelet.TearDownAsync(_records.List()[0], default);
        Resize("NodeResizePending");
        await CheckTwiceAsync();
        Assert.Empty(_calls);
        Assert.DoesNotContain("state_of_world", _registry.Render(), StringComparison.Ordinal);
    }

    private static Dictionary<string, Quantity> Size(long bytes) => new() { ["storage"] = Amount.FromUnits(bytes) };

    private Task GrowAsync(long bytes)
    {
        _calls.Add($"to {bytes} from {Summary}");
        _duringCall?.Invoke();
        return Task.CompletedTask;
    }

    private Task<MountedVolume> MountAsync(ResolvedVolume volume) => _kubelet.SetUpAsync(new(Samples.Pod(), volume, null!), default);

    private async Task CheckTwiceAsync()
    {
        await _kubelet.CheckAsync(default);
        await _kubelet.CheckAsync(default);
    }

    private void Resize(string state) => Claim = Claim with
    {
        Status = Claim.Status! with
        {
            AllocatedResources = Size(200),
            AllocatedResourceStatuses = new Dictionary<string, string> { ["storage"] = state },
            Conditions = [new() { Type = "FileSystemResizePending", Status = "True" }],
        },
    };
}
