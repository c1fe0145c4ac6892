using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.AttachDetach;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Rest;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.AttachDetach;

public sealed class AttachDetachTests
{
    private const string Driver = "disk.example.com";
    private static readonly Dictionary<string, Quantity> OneGi = new() { ["storage"] = new Quantity("1Gi") };

    [Fact]
    public async Task AVolumeIsAttachedToOneNodeAtATimeAndDetachedWhenItIsUnmounted()
    {
        await using var world = new ControllerWorld();
        await AddVolumeAsync(world);

        var inUse = VolumeAttachments.UniqueNameOf("disk-1", Driver);
        await world.CreateAsync(new Node { Metadata = new() { Name = "node-1" }, Status = new() { VolumesInUse = [inUse] } });
        await world.CreateAsync(new Node { Metadata = new() { Name = "node-2" } });
        await world.CreateAsync(User("first", "node-1"));
        var first = VolumeAttachments.NameOf("disk-1", Driver, "node-1");
        await world.Api.UntilAsync(() => Attachments(world).SequenceEqual([first]), "an attachment to the first node");

        // The driver attaches it.
        await PatchStatusAsync<VolumeAttachment>(world, first, """{"status":{"attached":true}}""");
        await EventAsync(world, "SuccessfulAttachVolume");
        await world.Api.UntilAsync(
            () => (string?)(world.Api.All("nodes")[0]["status"]?["volumesAttached"] as JsonArray)?.FirstOrDefault()?["name"] == inUse,
            "the volume in the node's status");

        await world.CreateAsync(User("second", "node-2"));
        await EventAsync(world, "FailedAttachVolume");
        await world.Client.Resource<Pod>().DeleteAsync("default", "first", null, CancellationToken.None);
        await world.Api.UntilAsync(() => world.Api.All("nodes")[0]["status"]?["volumesAttached"] is not null, "the volume still attached");
        Assert.Equal([first], Attachments(world));

        await PatchStatusAsync<Node>(world, "node-1", """{"status":{"volumesInUse":null}}""");
        await world.Api.UntilAsync(() => Attachments(world).SequenceEqual([VolumeAttachments.NameOf("disk-1", Driver, "node-2")]),
            "an attachment to the second node only");
    }

    [Fact]
    public async Task AMountThatTheCacheDoesNotShowYetKeepsTheVolumeAttached()
    {
        await using var world = new ControllerWorld();
        await AddVolumeAsync(world);
        var node = await world.CreateAsync(new Node { Metadata = new() { Name = "node-1" } });
        await world.CreateAsync(new Node { Metadata = new() { Name = "node-2" } });
        var pod = await world.CreateAsync(User("first", "node-1"));
        await world.UntilCachedAsync<Node>(n => n.Name == "node-2");
        await world.UntilCachedAsync<VolumeAttachment>(_ => true);
        await world.LagAsync("nodes");

        var inUse = VolumeAttachments.UniqueNameOf("disk-1", Driver);
        await world.PatchAsync(node, $$$"""{"status":{"volumesInUse":["{{{inUse}}}"]}}""", "status");
        await world.PatchAsync(pod, """{"status":{"phase":"Failed"}}""", "status");
        await world.UntilCachedAsync<Pod>(p => p.IsTerminal);

        await UntilReconciledAsync(world);
        Assert.Single(Attachments(world));

        await world.PatchAsync(node, """{"status":{"volumesInUse":null}}""", "status");
        world.Api.Lagging = null;
        await world.Api.UntilAsync(() => !Attachments(world).Any(), "no attachment");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task ADiskWithoutItsPersistentVolumeStaysAttachedWhileItIsMountedOrClaimed(bool isMounted)
    {
        await using var world = new ControllerWorld();
        string[] inUse = isMounted ? [VolumeAttachments.UniqueNameOf("disk-1", Driver)] : [];
        await world.CreateAsync(new Node { Metadata = new() { Name = "node-1" }, Status = new() { VolumesInUse = inUse } });
        await world.CreateAsync(new Node { Metadata = new() { Name = "node-2" } });
        await world.CreateAsync(new PersistentVolumeClaim
        {
            Metadata = new() { Namespace = "default", Name = "data" },
            Spec = new() { VolumeName = isMounted ? "other" : "unknown" },
        });
        await world.CreateAsync(User("first", "node-1"));
        await world.UntilCachedAsync<Node>(n => n.Name == "node-2");
        await world.UntilCachedAsync<PersistentVolumeClaim>(_ => true);
        await world.UntilCachedAsync<Pod>(_ => true);

        await AttachAsync(world, VolumeAttachments.NameOf("disk-1", Driver, "node-1"), "node-1");
        await UntilReconciledAsync(world);

        Assert.Single(Attachments(world));
    }

    [Theory]
    [InlineData("default", 1)]
    [InlineData("other", 0)]
    public async Task OnlyTheNamespaceOfItsClaimKeepsADiskWithoutItsPersistentVolumeAttached(string ns, int kept)
    {
        await using var before = new ControllerWorld();
        await AddVolumeAsync(before);
        await before.CreateAsync(new Node { Metadata = new() { Name = "node-1" } });
        await before.CreateAsync(User("first", "node-1"));
        await before.UntilCachedAsync<VolumeAttachment>(_ => true);
        await using var world = new ControllerWorld();
        await world.CreateAsync(new Node { Metadata = new() { Name = "node-1" } });
        await world.CreateAsync(new Node { Metadata = new() { Name = "node-2" } });
        var named = new ObjectMeta { Namespace = ns, Name = "data" };
        await world.CreateAsync(new PersistentVolumeClaim { Metadata = named, Spec = new() { VolumeName = "data" } });
        await world.CreateAsync(User("first", "node-1") with { Metadata = named });
        await world.UntilCachedAsync<Node>(n => n.Name == "node-2");
        await world.UntilCachedAsync<PersistentVolumeClaim>(_ => true);
        await world.UntilCachedAsync<Pod>(_ => true);

        await world.CreateAsync(before.All<VolumeAttachment>()[0]);
        await UntilReconciledAsync(world);

        Assert.Equal(kept, Attachments(world).Count());
    }

    [Fact]
    public async Task AVolumeIsDetachedOnlyIfTheNodeHasNotChangedSinceItWasRead()
    {
        await using var world = new ControllerWorld(paused: true);
        var status = new NodeStatus { VolumesAttached = [new() { Name = "disk" }] };
        await world.CreateAsync(new Node { Metadata = new() { Name = "node-1" }, Status = status });
        await AttachAsync(world, VolumeAttachments.NameOf("disk-1", Driver, "node-1"), "node-1");
        await world.UntilCachedAsync<Node>(_ => true);
        await world.UntilCachedAsync<VolumeAttachment>(_ => true);

        world.Resume();

        await world.Api.UntilAsync(() => !Attachments(world).Any(), "no attachment");
        var write = world.Api.Writes.First(w => w.Contains("\"volumesAttached\":null", StringComparison.Ordinal));
        Assert.Contains("resourceVersion", write, StringComparison.Ordinal);
    }

    [Fact]
    public async Task TwoVolumesOfOneDiskAreNotAttachedToDifferentNodes()
    {
        await using var world = new ControllerWorld();
        await AddVolumeAsync(world);
        await AddVolumeAsync(world, "imported");
        await world.CreateAsync(new Node { Metadata = new() { Name = "node-1" } });
        await world.CreateAsync(new Node { Metadata = new() { Name = "node-2" } });
        var first = await world.CreateAsync(User("first", "node-1"));
        await world.UntilCachedAsync<VolumeAttachment>(_ => true);

        await world.CreateAsync(User("second", "node-2", "imported"));
        await EventAsync(world, "FailedAttachVolume");
        Assert.Single(Attachments(world));

        await world.DeleteAsync(first);
        await world.Api.UntilAsync(() => world.All<VolumeAttachment>() is [{ Spec.NodeName: "node-2" }], "only the second attachment");
    }

    [Fact]
    public async Task ALateDriverAndALateNodeStatusAreTakenIntoAccount()
    {
        await using var world = new ControllerWorld();
        await AddVolumeAsync(world);
        var node = await world.CreateAsync(new Node { Metadata = new() { Name = "node-1" } });
        await world.UntilCachedAsync<PersistentVolumeClaim>(c => c.Status?.Phase == "Bound");
        await world.CreateAsync(User("first", "node-1"));
        await world.UntilCachedAsync<VolumeAttachment>(_ => true);

        await world.CreateAsync(new CSIDriver { Metadata = new() { Name = Driver }, Spec = new() { AttachRequired = false } });
        await world.Api.UntilAsync(() => !Attachments(world).Any(), "no attachment");

        await world.PatchAsync(node, """{"status":{"volumesAttached":[{"name":"detached"}]}}""", "status");
        await world.Api.UntilAsync(() => world.All<Node>()[0].Status?.VolumesAttached is null, "no volume in the node's status");
    }

    [Fact]
    public async Task OnlyAttachmentsWithTheControllersNamesAreDeleted()
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(new Node { Metadata = new ObjectMeta { Name = "node-1" } });
        await AttachAsync(world, "someones", "node-1");
        await AttachAsync(world, VolumeAttachments.NameOf("disk-0", Driver, "node-1"), "node-1");
        await world.Api.UntilAsync(() => Attachments(world).Count() < 2, "an attachment less");
        Assert.Equal(["someones"], Attachments(world));
    }

    [Fact]
    public void AVolumeIsNotTakenFromADeletedNodeThatMayStillWriteToIt()
    {
        var attachment = new VolumeAttachment
        {
            Metadata = new() { Name = VolumeAttachments.NameOf("disk-1", Driver, "") },
            Spec = new VolumeAttachmentSpec { Attacher = Driver, Source = new VolumeAttachmentSource { PersistentVolumeName = "v" } },
        };
        var mounting = new Node { Status = new NodeStatus { VolumesInUse = [VolumeAttachments.UniqueNameOf("disk-1", Driver)] } };
        Assert.Equal([attachment], For(null).Mounted);
        Assert.Equal([attachment], For(mounting).Mounted);
        Assert.Equal([attachment], For(new Node()).Detach);
        var off = new Taint { Key = "node.kubernetes.io/out-of-service", Effect = "NoExecute" };
        Assert.Equal([attachment], For(mounting with { Spec = new NodeSpec { Taints = [off] } }).Detach);

        AttachmentPlan For(Node? node) => AttachmentPlan.For(node, [], [attachment], _ => false);
    }

    [Fact]
    public async Task TheAttachmentOfAnEarlierVolumeOfTheSameNameIsReplaced()
    {
        await using var world = new ControllerWorld(paused: true);
        await AddVolumeAsync(world, "unknown");
        await world.PatchAsync(world.All<PersistentVolume>()[0], """{"spec":{"claimRef":{"namespace":"default","name":"unknown"}}}""");
        await world.CreateAsync(new Node { Metadata = new() { Name = "node-1" } });
        await world.CreateAsync(User("first", "node-1", "unknown"));
        await AttachAsync(world, VolumeAttachments.NameOf("disk-0", Driver, "node-1"), "node-1");
        await world.UntilCachedAsync<PersistentVolume>(v => v.Spec?.ClaimRef is not null);
        await world.UntilCachedAsync<PersistentVolumeClaim>(_ => true);
        await world.UntilCachedAsync<Pod>(_ => true);
        await world.UntilCachedAsync<VolumeAttachment>(_ => true);

        world.Resume();

        await world.Api.UntilAsync(() => Attachments(world).SequenceEqual([VolumeAttachments.NameOf("disk-1", Driver, "node-1")]),
            "an attachment of the new disk only");
    }

    /// <summary>The controller has one worker, so it is done with the first node when it detaches something from the second.
    /// That takes two rounds, because the second node may have been in the queue before the first.</summary>
    private static async Task UntilReconciledAsync(ControllerWorld world)
    {
        foreach (var round in (string[])["first", "second"])
        {
            var marker = VolumeAttachments.NameOf(round, Driver, "node-2");
            await AttachAsync(world, marker, "node-2");
            await world.Api.UntilAsync(() => !Attachments(world).Contains(marker), "the deletion of the marker");
        }
    }

    private static IEnumerable<string?> Attachments(ControllerWorld world) =>
        world.Api.All("volumeattachments").Select(a => (string?)a["metadata"]!["name"]);

    private static Task AttachAsync(ControllerWorld world, string name, string node) => world.CreateAsync(new VolumeAttachment
    {
        Metadata = new ObjectMeta { Name = name },
        Spec = new VolumeAttachmentSpec
        {
            Attacher = Driver,
            NodeName = node,
            Source = new VolumeAttachmentSource { PersistentVolumeName = "unknown" },
        },
    });

    private static Task EventAsync(ControllerWorld world, string reason) =>
        world.Api.UntilAsync(() => world.Api.All("events").Any(e => (string?)e["reason"] == reason), reason);

    private static Task PatchStatusAsync<T>(ControllerWorld world, string name, string patch)
        where T : class, IKubeObject =>
        world.Client.Resource<T>().PatchAsync(null, name, PatchKind.Merge, Encoding.UTF8.GetBytes(patch), "status", CancellationToken.None);

    private static Pod User(string name, string node, string claim = "data")
    {
        var pod = WholePod(name);
        var volume = new Volume { Name = "d", PersistentVolumeClaim = new PersistentVolumeClaimVolumeSource { ClaimName = claim } };
        return pod with { Spec = pod.Spec! with { NodeName = node, Volumes = [volume] } };
    }

    private static async Task AddVolumeAsync(ControllerWorld world, string name = "data")
    {
        await world.CreateAsync(new PersistentVolume
        {
            Metadata = new ObjectMeta { Name = name },
            Spec = new PersistentVolumeSpec
            {
                AccessModes = ["ReadWriteOnce"],
                Capacity = OneGi,
                PersistentVolumeReclaimPolicy = "Retain",
                Csi = new CSIPersistentVolumeSource { Driver = Driver, VolumeHandle = "disk-1" },
            },
        });
        await world.CreateAsync(new PersistentVolumeClaim
        {
            Metadata = new ObjectMeta { Namespace = "default", Name = name },
            Spec = new PersistentVolumeClaimSpec
            {
                AccessModes = ["ReadWriteOnce"],
                StorageClassName = "",
                VolumeName = name,
                Resources = new VolumeResourceRequirements { Requests = OneGi },
            },
        });
    }
}
