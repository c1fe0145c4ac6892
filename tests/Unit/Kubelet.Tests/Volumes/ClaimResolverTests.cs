using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Volumes;

public sealed class ClaimResolverTests
{
    private static readonly Volume ByName =
        new() { Name = "v", PersistentVolumeClaim = new PersistentVolumeClaimVolumeSource { ClaimName = "data" } };
    private readonly Pod _pod = Pod();

    [Fact]
    public async Task A_claim_leads_to_the_volume_that_is_bound_to_it()
    {
        var found = await ResolveAsync(ByName, Claim("data"), Persistent());
        Assert.Equal(("pv", "v"), (found.SpecName, found.Name));
    }

    [Fact]
    public async Task An_ephemeral_volume_has_a_claim_that_belongs_to_the_pod()
    {
        var volume = new Volume { Name = "v", Ephemeral = new EphemeralVolumeSource() };
        var claim = Claim($"{_pod.Name}-v");
        await RefusedAsync("pod is not owner", volume, claim, Persistent());
        var owner = new OwnerReference { Kind = "Pod", Name = _pod.Name, Uid = _pod.Uid, Controller = true };
        claim = claim with { Metadata = claim.Metadata! with { OwnerReferences = [owner] } };
        Assert.Equal("pv", (await ResolveAsync(volume, claim, Persistent())).SpecName);
    }

    [Fact]
    public async Task Claims_that_cannot_be_used_are_refused_in_the_words_of_Kubernetes()
    {
        var claim = Claim("data");
        await RefusedAsync("failed to fetch PVC from API server: persistentvolumeclaims \"data\" not found", ByName);
        await RefusedAsync("PVC is not bound", ByName, claim with { Status = null });
        await RefusedAsync("PVC is being deleted", ByName,
            claim with { Metadata = claim.Metadata! with { DeletionTimestamp = new Time(DateTimeOffset.UnixEpoch) } });
        await RefusedAsync("failed to fetch PV pv from API server: persistentvolumes \"pv\" not found", ByName, claim);
        var block = Persistent();
        block = block with { Spec = block.Spec! with { VolumeMode = "Block" } };
        var mount = new VolumeMount { Name = "v", MountPath = "/v" };
        var pod = Pod(Container("main") with { VolumeMounts = [mount] });
        var refusal = await Assert.ThrowsAsync<VolumeException>(() => Resolver(claim, block).ResolveAsync(pod, ByName, default));
        Assert.EndsWith("volume v has volumeMode Block, but is specified in volumeMounts", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_folder_is_never_passed_on_as_a_device()
    {
        var pod = Pod(Container("main") with { VolumeDevices = [new VolumeDevice { Name = "v", DevicePath = "/dev/v" }] });
        var folder = new Volume { Name = "v", EmptyDir = new EmptyDirVolumeSource() };
        var refusal = await Assert.ThrowsAsync<VolumeException>(() => Resolver().ResolveAsync(pod, folder, default));
        Assert.Contains("is specified in volumeDevices", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_volume_of_another_node_is_refused()
    {
        var term = new NodeSelectorTerm
        {
            MatchExpressions = [new NodeSelectorRequirement { Key = WellKnownLabels.Hostname, Operator = "In", Values = ["other"] }],
        };
        var volume = Persistent();
        var affinity = new VolumeNodeAffinity { Required = new NodeSelector { NodeSelectorTerms = [term] } };
        volume = volume with { Spec = volume.Spec! with { NodeAffinity = affinity } };
        var refusal = await Assert.ThrowsAsync<VolumeException>(() => ResolveAsync(ByName, Claim("data"), volume));
        Assert.Equal("MountVolume.NodeAffinity check failed for volume \"pv\" : no matching NodeSelectorTerms", refusal.Message);
    }

    [Fact]
    public async Task A_claim_that_is_being_deleted_can_be_used_while_it_is_protected()
    {
        var claim = Claim("data");
        var deleted = claim.Metadata! with { DeletionTimestamp = new Time(Start), Finalizers = [ProtectionFinalizers.Claim] };
        Assert.Equal("pv", (await ResolveAsync(ByName, claim with { Metadata = deleted }, Persistent())).SpecName);
    }

    [Theory]
    [InlineData("1234", 1234L)]
    [InlineData("-1", null)]
    public async Task A_volume_can_name_a_supplemental_group(string text, long? group)
    {
        var volume = Persistent();
        var annotations = new Dictionary<string, string> { ["pv.beta.kubernetes.io/gid"] = text };
        volume = volume with { Metadata = volume.Metadata! with { Annotations = annotations } };
        Assert.Equal(group, ClaimResolver.GroupOf(await ResolveAsync(ByName, Claim("data"), volume)));
    }

    private async Task RefusedAsync(string why, Volume volume, params IKubeObject[] objects)
    {
        var refusal = await Assert.ThrowsAsync<VolumeException>(() => ResolveAsync(volume, objects));
        Assert.StartsWith("error processing PVC shop/", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
    }

    private Task<ResolvedVolume> ResolveAsync(Volume volume, params IKubeObject[] objects) =>
        Resolver(objects).ResolveAsync(_pod, volume, CancellationToken.None);

    private static ClaimResolver Resolver(params IKubeObject[] objects) =>
        new(new StoredObjects(objects), () => new MiniKube.Machinery.Api.Types.Core.Node { Metadata = new ObjectMeta { Name = "node-1" } });

    private PersistentVolumeClaim Claim(string name) => new()
    {
        Metadata = new ObjectMeta { Namespace = _pod.Namespace, Name = name, Uid = "1" },
        Spec = new PersistentVolumeClaimSpec { VolumeName = "pv" },
        Status = new PersistentVolumeClaimStatus { Phase = "Bound" },
    };

    private static PersistentVolume Persistent() => new()
    {
        Metadata = new ObjectMeta { Name = "pv" },
        Spec = new PersistentVolumeSpec { ClaimRef = new ObjectReference { Uid = "1" } },
    };
}
