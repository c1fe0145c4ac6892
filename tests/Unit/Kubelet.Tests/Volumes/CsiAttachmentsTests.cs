using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Node.Kubelet.Volumes.Types.Csi;

namespace MiniKube.Kubelet.Tests.Volumes;

public sealed class CsiAttachmentsTests
{
    [Theory]
    [InlineData("kubernetes.io/csi/driver^disk", null)]
    [InlineData("kubernetes.io/csi/driver^other", typeof(ObjectUnavailableException))]
    public async Task A_volume_is_mounted_only_after_its_use_has_been_reported(string reported, Type? error)
    {
        var attachment = new VolumeAttachment
        {
            Metadata = new() { Name = VolumeAttachments.NameOf("disk", "driver", "node") },
            Status = new() { Attached = true },
        };
        var (time, inUse) = (new TestTime(), new List<string>());
        var waiting = new CsiAttachments(new StoredObjects(attachment), "node", inUse.Contains, time).WaitAsync("driver", "disk", default);
        Assert.False(waiting.IsCompleted);

        inUse.Add(reported);
        time.Advance(15);

        Assert.Equal(error, (await Record.ExceptionAsync(() => waiting))?.GetType());
    }

    [Fact]
    public async Task A_volume_that_is_being_detached_is_not_mounted()
    {
        var attachment = new VolumeAttachment
        {
            Metadata = new() { Name = VolumeAttachments.NameOf("disk", "driver", "node"), DeletionTimestamp = DateTimeOffset.UnixEpoch },
            Status = new() { Attached = true },
        };
        var attachments = new CsiAttachments(new StoredObjects(attachment), "node", _ => true, TimeProvider.System);

        await Assert.ThrowsAsync<VolumeException>(() => attachments.WaitAsync("driver", "disk", default));
    }
}
