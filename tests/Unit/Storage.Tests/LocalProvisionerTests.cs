using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Addons.Storage;
using MiniKube.Addons.Storage.Protections;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Storage.Tests;

public sealed partial class LocalProvisionerTests : IAsyncLifetime
{
    private const string Provisioner = "mk.dev/local";
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mk-volumes-");
    private readonly InMemoryApi _api = new();
    private readonly KubeClient _client;
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _running = [];
    private readonly ShortTurns _time = new();
    private readonly HangingWrites _writes;

    public LocalProvisionerTests()
    {
        _writes = new HangingWrites { InnerHandler = _api };
        _client = InMemoryApi.Client("test", _writes);
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_running);
        _stop.Dispose();
        await _client.DisposeAsync();
        _writes.Dispose();
        _api.Dispose();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public void Little_is_kept_of_a_large_claim()
    {
        var large = new string('x', 100_000);
        var map = new Dictionary<string, string> { [VolumeAnnotations.SelectedNode] = large, ["other"] = large };
        var kept = KeptClaim.Of(new PersistentVolumeClaim
        {
            Metadata = new ObjectMeta { Name = "c", Labels = map, Annotations = map, Finalizers = [large] },
            Spec = new PersistentVolumeClaimSpec { Selector = new LabelSelector { MatchLabels = map }, VolumeName = large },
        });

        Assert.InRange(Machinery.Api.Records.ApiJson.Serialize(kept).Length, 1, 1000);
        Assert.Equal("claim.Spec.Selector is not supported", VolumePlan.WhyImpossible(kept, new StorageClass()));
    }

    [Fact]
    public async Task A_forbidden_volume_leaves_no_folder()
    {
        string? marker = null;
        var isKept = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        _api.OnWrite = (type, volume) =>
        {
            if (type.Kind != "PersistentVolume") return;

            // The first attempt marks the folder, and the second one looks for the mark.
            if (marker is null) Directory.SetLastWriteTimeUtc(marker = $"{volume["spec"]!["local"]!["path"]}", DateTime.UnixEpoch);
            else isKept.TrySetResult(Directory.GetLastWriteTimeUtc(marker) == DateTime.UnixEpoch);
            throw ApiErrors.Forbidden(type.GroupResource, "", "refused");
        };
        await StartAsync("n1");
        await ClaimAsync("data", "standard", "n1");
        Assert.False(await isKept.Task.WaitAsync(TimeSpan.FromMinutes(5)));
    }

    [Fact]
    public async Task A_volume_is_created_on_the_selected_node_grows_and_is_deleted_with_its_data()
    {
        _api.Lagging = "persistentvolumes";
        await StartAsync("n1", "n2");
        var claim = await ClaimAsync("data", "standard", "n2");
        var name = "pvc-" + claim.Uid;
        await _api.UntilAsync(() => Volume(name) is not null, "a volume");
        var volume = Volume(name)!;
        Assert.Equal($$"""{"path":"{{_folder}}/n2/{{name}}"}""", volume["spec"]!["local"]!.ToJsonString());
        Assert.Equal(claim.Uid, (string)volume["spec"]!["claimRef"]!["uid"]!);
        var file = Path.Combine(_folder.FullName, "n2", name, "file");
        await File.WriteAllTextAsync(file, "data");
        Assert.False(Directory.Exists(Path.Combine(_folder.FullName, "n1", name)));

        var bound = await Update(claim with { Spec = claim.Spec! with { VolumeName = name, Resources = Request("2Gi") } });
        await _client.Resource<PersistentVolumeClaim>().UpdateStatusAsync(
            bound with { Status = new PersistentVolumeClaimStatus { Phase = "Bound", Capacity = Request("1Gi").Requests } }, default);
        var later = await ClaimAsync("later", "standard", "n2");
        await _api.UntilAsync(() => Volume("pvc-" + later.Uid) is not null, "the provisioner has seen the claim, but not its volume");
        _api.Lagging = null;
        await _api.UntilAsync(() => (string?)Volume(name)!["spec"]!["capacity"]!["storage"] == "2Gi"
            && _api.All("persistentvolumeclaims").Any(c => (string?)c["status"]?["capacity"]?["storage"] == "2Gi"), "a larger volume");
        Assert.True(File.Exists(file));

        // Otherwise the request could be lowered again after the volume has grown.
        Assert.Contains("/persistentvolumeclaims/data/status", _api.Writes.First(IsGrowth), StringComparison.Ordinal);
        static bool IsGrowth(string write) => write.Contains("""capacity":{"storage":"2Gi""", StringComparison.Ordinal);

        await SetPhaseAsync(name, "Released");
        await _api.UntilAsync(() => Volume(name) is null, "the deletion of the volume");
        Assert.False(Directory.Exists(Path.GetDirectoryName(file)));
    }

    [Fact]
    public async Task The_folder_of_a_released_volume_without_the_finalizer_is_deleted_too()
    {
        await StartAsync("n1");
        var name = "pvc-" + (await ClaimAsync("data", "standard", "n1")).Uid;
        await _api.UntilAsync(() => Volume(name) is not null, "a volume");
        await _client.Resource<PersistentVolume>().PatchAsync(null, name, PatchKind.Merge,
            new JsonObject { ["metadata"] = new JsonObject { ["finalizers"] = null } }, null, default);

        await SetPhaseAsync(name, "Released");

        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        while (Directory.Exists(Path.Combine(_folder.FullName, "n1", name))) await Task.Delay(20, limit.Token);
    }

    [Fact]
    public async Task The_data_of_a_retained_volume_stays()
    {
        await StartAsync("n1");
        var claim = await ClaimAsync("data", "kept", "n1");
        var name = "pvc-" + claim.Uid;
        await _api.UntilAsync(() => Volume(name) is not null, "a volume");
        await SetPhaseAsync(name, "Released");
        await _client.Resource<PersistentVolume>().DeleteAsync(null, name, null, default);
        await _api.UntilAsync(() => Volume(name) is null, "the deletion of the volume");
        Assert.True(Directory.Exists(Path.Combine(_folder.FullName, "n1", name)));
    }

    [Fact]
    public async Task Without_a_selected_node_exactly_one_node_creates_the_volume()
    {
        string[] nodes = ["n1", "n2", "n3"];
        await StartAsync(nodes);
        var names = new List<string>();
        for (var i = 0; i < 5; i++) names.Add("pvc-" + (await ClaimAsync($"c{i}", "standard", null)).Uid);
        await _api.UntilAsync(() => names.TrueForAll(n => Volume(n) is not null), "volumes");

        // The other nodes delete their folders, which does not change the API.
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        while (!names.TrueForAll(HasOneFolder)) await Task.Delay(20, limit.Token);

        bool HasOneFolder(string name) =>
            nodes.Select(n => Path.Combine(_folder.FullName, n, name)).Where(Directory.Exists).ToArray() is [var folder]
                && folder == (string?)Volume(name)!["spec"]!["local"]!["path"];
    }

    [Fact]
    public async Task Another_node_cannot_block_a_claim_by_taking_the_name_of_its_volume()
    {
        var usual = "pvc-" + (await ClaimAsync("data", "standard", "n1")).Uid;
        await _client.Resource<PersistentVolume>().CreateAsync(new() { Metadata = new ObjectMeta { Name = usual } }, default);
        await StartAsync("n1");
        await _api.UntilAsync(() => Volume(usual + "-n1") is not null, "a volume with another name");
    }

    [Fact]
    public async Task What_a_folder_cannot_be_is_refused()
    {
        await StartAsync("n1");
        await ClaimAsync("shared", "standard", "n1", mode: "ReadWriteMany");
        await _api.UntilAsync(() => _api.All("events").Any(e => (string?)e["message"] ==
            "failed to provision volume with StorageClass \"standard\": access mode ReadWriteMany is not supported: only ReadWriteOnce and ReadWriteOncePod are"),
            "an event that says why");
        Assert.Empty(_api.All("persistentvolumes"));
    }

    [Fact]
    public async Task A_node_that_cannot_have_the_volume_is_removed_from_the_claim()
    {
        await File.WriteAllTextAsync(Path.Combine(_folder.FullName, "n1"), "not a folder");
        await StartAsync("n1", "n2");
        var name = "pvc-" + (await ClaimAsync("data", "standard", "n1")).Uid;
        await _api.UntilAsync(() => Volume(name) is not null, "a volume on another node");
        Assert.Equal($"{_folder}/n2/{name}", (string)Volume(name)!["spec"]!["local"]!["path"]!);
    }

    [Fact]
    public async Task A_claim_of_another_provisioners_class_gets_no_volume()
    {
        await _client.Resource<StorageClass>().CreateAsync(Class("foreign", "Delete") with { Provisioner = "example.com/other" }, default);
        await StartAsync("n1");
        await ClaimAsync("a", "foreign", "n1");
        var name = "pvc-" + (await ClaimAsync("b", "standard", "n1")).Uid;
        await _api.UntilAsync(() => Volume(name) is not null, "the volume of the later claim");
        Assert.Single(_api.All("persistentvolumes"));
    }

    [Fact]
    public async Task A_claim_gets_its_volume_when_the_label_of_the_node_arrives()
    {
        var zone = new TopologySelectorTerm { MatchLabelExpressions = [new() { Key = "zone", Values = ["a"] }] };
        await _client.Resource<StorageClass>().CreateAsync(Class("zonal", "Delete") with { AllowedTopologies = [zone] }, default);
        await StartAsync("n1");
        var (early, later) = (await ClaimAsync("a", "zonal", "n1"), await ClaimAsync("b", "standard", "n1"));
        await _api.UntilAsync(() => Volume("pvc-" + later.Uid) is not null, "the volume of the later claim");

        await _client.Resource<Node>().PatchAsync(null, "n1", PatchKind.Merge, """{"metadata":{"labels":{"zone":"a"}}}"""u8.ToArray(),
            null, default);

        await _api.UntilAsync(() => Volume("pvc-" + early.Uid) is not null, "the volume in the zone");
    }

    [Theory]
    [InlineData("ext4", false, true)]
    [InlineData("ext4", true, false)]
    [InlineData("xfs", false, false)]
    public async Task A_class_can_ask_for_an_ext4_file_system_of_a_fixed_size(string type, bool expands, bool isPossible)
    {
        var parameters = new Dictionary<string, string> { ["fsType"] = type };
        var limited = Class("limited", "Delete") with { Parameters = parameters, AllowVolumeExpansion = expands };
        var claim = await ClaimAsync("data", "limited", "n1");
        Assert.Equal(isPossible, VolumePlan.WhyImpossible(claim, limited) is null);
        Assert.Equal(type, VolumePlan.Create("pv", claim, limited, new Node(), "/pv").Spec!.Local!.FsType);
    }

    [Fact]
    public void A_provisioner_with_another_name_refuses_fsType()
    {
        var plain = Class("other", "Delete") with { Provisioner = "example.com/local", AllowVolumeExpansion = false };
        var limited = plain with { Parameters = new Dictionary<string, string> { ["fsType"] = "ext4" } };
        Assert.Null(VolumePlan.WhyImpossible(new PersistentVolumeClaim(), plain));
        Assert.Contains("default name", VolumePlan.WhyImpossible(new PersistentVolumeClaim(), limited), StringComparison.Ordinal);
    }

    private static VolumeResourceRequirements Request(string size) =>
        new() { Requests = new Dictionary<string, Quantity> { ["storage"] = new Quantity(size) } };

    private async Task StartAsync(params string[] nodes)
    {
        await _client.Resource<StorageClass>().CreateAsync(Class("standard", "Delete"), default);
        await _client.Resource<StorageClass>().CreateAsync(Class("kept", "Retain"), default);
        foreach (var node in nodes)
        {
            await _client.Resource<Node>().CreateAsync(new Node
            {
                Metadata = new ObjectMeta { Name = node, Labels = new Dictionary<string, string> { [WellKnownLabels.Hostname] = node } },
            }, default);
            var options = new ProvisionerOptions { NodeName = node, VolumesDir = Path.Combine(_folder.FullName, node) };
            var informers = new InformerFactory(_client, NullLoggerFactory.Instance, TimeProvider.System);
            var events = new EventRecorder(_client, Provisioner, node, TimeProvider.System, NullLogger.Instance);
            var provisioner = new LocalProvisioner(options, _client, informers, events, _time, NullLogger.Instance);
            _running.Add(new LoopGroup { StopTimeout = Timeout.InfiniteTimeSpan }
                .Add("informers", informers.RunAsync).Add("events", events.RunAsync)
                .Add("volumes", provisioner.RunAsync).RunAsync(_stop.Token));
        }
    }

    private static StorageClass Class(string name, string policy) =>
        new() { Metadata = new ObjectMeta { Name = name }, Provisioner = Provisioner, ReclaimPolicy = policy };

    private async Task<PersistentVolumeClaim> ClaimAsync(string name, string storageClass, string? node, string mode = "ReadWriteOnce",
        string ns = "default")
    {
        var annotations = new Dictionary<string, string> { [VolumeAnnotations.StorageProvisioner] = Provisioner };
        if (node is not null) annotations[VolumeAnnotations.SelectedNode] = node;
        return await _client.Resource<PersistentVolumeClaim>().CreateAsync(new PersistentVolumeClaim
        {
            Metadata = new ObjectMeta { Namespace = ns, Name = name, Annotations = annotations },
            Spec = new PersistentVolumeClaimSpec { AccessModes = [mode], StorageClassName = storageClass, Resources = Request("1Gi") },
        }, default);
    }

    private Task<PersistentVolumeClaim> Update(PersistentVolumeClaim claim) =>
        _client.Resource<PersistentVolumeClaim>().UpdateAsync(claim, default);

    private JsonObject? Volume(string name) => _api.All("persistentvolumes").FirstOrDefault(v => (string?)v["metadata"]!["name"] == name);

    private async Task SetPhaseAsync(string name, string phase)
    {
        var volume = await _client.Resource<PersistentVolume>().GetAsync(null, name, default);
        await _client.Resource<PersistentVolume>().UpdateStatusAsync(
            volume with { Status = new PersistentVolumeStatus { Phase = phase }, Metadata = volume.Metadata! with { ResourceVersion = null } },
            default);
    }
}
