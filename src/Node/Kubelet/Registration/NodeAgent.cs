using System.Globalization;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Node.Kubelet.Configuration;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Registration;

/// <summary>Registers the node and keeps its status true: written at once when a condition changes, else every five minutes.</summary>
public sealed partial class NodeAgent(
    KubeClient client, KubeletSettings settings, MachineFacts facts, NodeRoomReader room, IContainerRuntime runtime, IImageService images,
    Func<IReadOnlyList<string>> volumesInUse, IEventRecorder events, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan ReportEvery = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan FirstRetryPause = RetryPause / 8;
    private readonly Channel<bool> _wake =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private readonly Lock _volumesGate = new();
    private volatile KubeNode? _node;
    private volatile KubeNode? _deleted;
    private IReadOnlyList<NodeCondition> _conditions = [];
    private IReadOnlyList<ContainerImage> _images = [];
    private volatile IReadOnlyList<string> _volumes = [];
    private IReadOnlyList<NodeRuntimeHandler> _handlers = [];
    private long _reportedVersion;
    private DateTimeOffset _reported;
    private bool? _ready;
    private volatile bool _isShuttingDown;

    /// <summary>The Node object as last seen; null before registration. It stays after its deletion, because pods and volumes are
    /// still checked against it.</summary>
    public KubeNode? Node => _node ?? _deleted;

    /// <summary>Like <see cref="Node"/>, but null after its deletion. Used for the objects that the Node owns.</summary>
    public KubeNode? ExistingNode => _node;

    /// <summary>Whether runtime and network were ready at the last look.</summary>
    public bool IsReady => _ready == true;

    /// <summary>Whether the Node lists the volume as in use and as attached, in a version at least as new as our last report, and no
    /// pending update removes it.</summary>
    public bool HasReported(string volume)
    {
        lock (_volumesGate)
        {
            return _volumes.Contains(volume) && _node is { Status.VolumesAttached: { } attached } node
                && VersionOf(node) >= _reportedVersion && attached.Any(v => v.Name == volume);
        }
    }

    /// <summary>The API server's Node object changed.</summary>
    public void Observe(KubeNode node)
    {
        lock (_volumesGate) _node = node;
    }

    /// <summary>As in Kubernetes, the node registers again only when the kubelet is restarted. Otherwise, a node that was drained and
    /// deleted would return without its cordon.</summary>
    public void ObserveDeletion()
    {
        lock (_volumesGate)
        {
            if (_node is null) return;
            log.NodeDeleted(settings.NodeName);
            _deleted = _node;
            _node = null;
        }
    }

    /// <summary>Something happened that the status may have to tell: look now.</summary>
    public void Wake() => _wake.Writer.TryWrite(true);

    /// <summary>From now on the node is not ready.</summary>
    public void BeginShutdown()
    {
        _isShuttingDown = true;
        Wake();
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (settings.RegisterNode) await RegisterAsync(cancellationToken);
        var retry = RetryPause;
        while (true)
        {
            var settled = await LookAsync(cancellationToken);
            using var pause = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            pause.CancelAfter(settled ? settings.StatusFrequency : retry);
            Task woken = _wake.Reader.ReadAsync(pause.Token).AsTask();
            await woken.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            // The runtime loads its network configuration a moment after it is given the pod CIDR, and has no event for that.
            retry = woken.IsCompletedSuccessfully ? FirstRetryPause : retry < RetryPause ? retry * 2 : RetryPause;
        }
    }

    private async Task RegisterAsync(CancellationToken cancellationToken)
    {
        for (var pause = TimeSpan.FromMilliseconds(200); ; pause = pause * 2 < TimeSpan.FromSeconds(7)
            ? pause * 2
            : TimeSpan.FromSeconds(7))
        {
            try
            {
                _node = await CreateOrAdoptAsync(cancellationToken);
                log.Registered(settings.NodeName);
                events.Event(_node, "Normal", "Starting", "Starting kubelet.");
                return;
            }
            catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
            {
                log.NotRegistered(settings.NodeName, e.Message);
            }
            await Task.Delay(pause, time, cancellationToken);
        }
    }

    private async Task<KubeNode> CreateOrAdoptAsync(CancellationToken cancellationToken)
    {
        var nodes = client.Resource<KubeNode>();
        try
        {
            // Volumes may still be mounted for an earlier Node of this name, and would be detached unless they are listed.
            var status = volumesInUse() is { Count: > 0 } volumes ? new NodeStatus { VolumesInUse = volumes } : null;
            return await nodes.CreateAsync(NodeBuilder.Build(settings, facts) with { Status = status }, cancellationToken);
        }
        catch (StatusException e) when (e.IsAlreadyExists)
        {
            var existing = await nodes.GetAsync(null, settings.NodeName, cancellationToken);
            // As in Kubernetes, --node-labels applies only to a new Node object.
            foreach (var (label, value) in settings.Labels.Except(existing.Labels)) log.NodeLabelNotApplied(label, value);
            var wanted = NodeBuilder.DefaultLabels(settings, facts);
            if (wanted.All(l => existing.Labels.GetValueOrDefault(l.Key) == l.Value)) return existing;
            var labels = new JsonObject(wanted.Select(l => KeyValuePair.Create(l.Key, (JsonNode?)l.Value)));
            var patch = new JsonObject { ["metadata"] = new JsonObject { ["labels"] = labels } };
            return await nodes.PatchAsync(null, settings.NodeName, PatchKind.StrategicMerge, patch, null, cancellationToken);
        }
    }

    /// <returns>False when the next look should come soon.</returns>
    private async Task<bool> LookAsync(CancellationToken cancellationToken)
    {
        var readiness = await ReadinessAsync(cancellationToken);
        if (settings.NodeAddresses.Count == 0) readiness = readiness with { Problem = "node has no IP address; set --node-ip" };
        if (_isShuttingDown) readiness = readiness with { Problem = "node is shutting down" };
        MeasurePressures();
        ReportReboot();
        var before = _conditions.Count > 0 ? _conditions : _node?.Status?.Conditions ?? [];
        var conditions = NodeConditions.Build(readiness, _pressures.Reported, before, time.GetUtcNow());
        var flipped = _ready != (readiness.Problem is null);
        _ready = readiness.Problem is null;
        if (flipped)
            log.NodeReadiness(settings.NodeName, _ready == true ? "Ready" : "NotReady",
                readiness.Problem ?? "kubelet is posting ready status");
        var isRecent = time.GetSteadyNow() - _reported < ReportEvery;
        if (!NodeConditions.Differ(conditions, before) && _conditions.Count > 0 && isRecent && !ServerDisagrees()
            && _volumes.SequenceEqual(volumesInUse()) && _handlers.SequenceEqual(readiness.Handlers)
            && _node?.Status?.NodeInfo?.ContainerRuntimeVersion == readiness.Version && _node.Status.Features == readiness.Features)
            return _ready == true;
        // A new node that still waits for its network has not stopped being ready, so that is no Event.
        var isNews = flipped && (_ready == true || before.Any(c => c is { Type: "Ready", Status: "True" }));
        return await WriteAsync(readiness, conditions, isNews, cancellationToken) && _ready == true;
    }

    // The node lifecycle controller writes Unknown over a silent node, and an operator may replace the whole object.
    private bool ServerDisagrees() =>
        _node?.Status?.Conditions is not { Count: > 0 } seen
            || NodeConditions.Differ(_conditions, [.. seen.Where(c => _conditions.Any(o => o.Type == c.Type))])
            || HasOtherResources(_node?.Status) || LostLabels().Count > 0;

    /// <summary>As in Kubernetes, the labels for os and arch are restored with the status, and the others only at the start.</summary>
    private JsonObject LostLabels() => new(NodeBuilder.DefaultLabels(settings, facts)
        .Where(l => l.Key is WellKnownLabels.OperatingSystem or WellKnownLabels.Architecture)
        .Where(l => _node is { } node && node.Labels.GetValueOrDefault(l.Key) != l.Value)
        .Select(l => KeyValuePair.Create(l.Key, (JsonNode?)l.Value)));

    private async Task<RuntimeReadiness> ReadinessAsync(CancellationToken cancellationToken)
    {
        try
        {
            return RuntimeReadiness.From(await runtime.StatusAsync(cancellationToken), await runtime.VersionAsync(cancellationToken));
        }
        catch (RuntimeException e)
        {
            return new RuntimeReadiness($"container runtime is down: {e.Message}", _node?.Status?.NodeInfo?.ContainerRuntimeVersion ?? "")
            {
                Handlers = _handlers,
                Features = _node?.Status?.Features,
            };
        }
    }

    private async Task<bool> WriteAsync(RuntimeReadiness readiness, IReadOnlyList<NodeCondition> conditions, bool flipped,
        CancellationToken cancellationToken)
    {
        try
        {
            if (readiness.Problem is null || _images.Count == 0) _images = await ImagesAsync(cancellationToken);
            var report = NodeBuilder.Status(settings, facts, readiness.Version, conditions, _images) with
            {
                RuntimeHandlers = readiness.Handlers,
                Features = readiness.Features,
            };
            var status = JsonNode.Parse(ApiJson.Serialize(report))!;
            var volumes = BeginVolumeReport();
            // As a patch, null removes the list of an earlier report.
            status["volumesInUse"] = volumes.Count > 0 ? new JsonArray([.. volumes.Select(v => JsonValue.Create(v))]) : null;
            AddExtendedResources(status);
            if (readiness.Handlers.Count == 0) status["runtimeHandlers"] = null;
            if (readiness.Features is null) status["features"] = null;
            // Addresses are merged by their type, but a dual-stack node has two of the type InternalIP.
            status["addresses"]!.AsArray().Add((JsonNode)new JsonObject { ["$patch"] = "replace" });
            // Other nodes route to the pods of this one through the address of an earlier report.
            if (settings.NodeAddresses.Count == 0) status.AsObject().Remove("addresses");
            var patch = new JsonObject { ["status"] = status };
            if (LostLabels() is { Count: > 0 } labels) patch["metadata"] = new JsonObject { ["labels"] = labels };
            var written = await client.Resource<KubeNode>().PatchAsync(null, settings.NodeName, PatchKind.StrategicMerge,
                System.Text.Encoding.UTF8.GetBytes(patch.ToJsonString()), "status", cancellationToken);
            EndVolumeReport(written, volumes);
            (_conditions, _handlers, _reported) = (conditions, readiness.Handlers, time.GetSteadyNow());
            if (flipped) Tell(readiness);
            return true;
        }
        catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            log.NodeStatusFailed(e.Message);
            if (e is StatusException { IsNotFound: true }) ObserveDeletion();
            // What could not be told is told as soon as the server is back, though not more often than it is looked.
            _conditions = [];
            return true;
        }
    }

    private IReadOnlyList<string> BeginVolumeReport()
    {
        lock (_volumesGate)
        {
            var volumes = volumesInUse();
            _volumes = [.. _volumes.Intersect(volumes)];
            return volumes;
        }
    }

    private void EndVolumeReport(KubeNode written, IReadOnlyList<string> volumes)
    {
        lock (_volumesGate)
        {
            (_volumes, _reportedVersion) = (volumes, VersionOf(written));
            // The watch may have delivered a later change already, and does not repeat it.
            if (_node is null || VersionOf(_node) < _reportedVersion) _node = written;
        }
    }

    private static long VersionOf(KubeNode node) =>
        long.TryParse(node.ResourceVersion, CultureInfo.InvariantCulture, out var version) ? version : 0;

    private void Tell(RuntimeReadiness readiness)
    {
        if (_node is not { } node) return;
        var reason = readiness.Problem is null ? "NodeReady" : "NodeNotReady";
        events.Event(node, "Normal", reason, $"Node {settings.NodeName} status is now: {reason}");
    }

    private async Task<IReadOnlyList<ContainerImage>> ImagesAsync(CancellationToken cancellationToken)
    {
        try
        {
            return NodeImages.From(await images.ListImagesAsync(cancellationToken));
        }
        catch (RuntimeException)
        {
            return _images;
        }
    }
}
