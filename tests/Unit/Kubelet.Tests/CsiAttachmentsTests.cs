using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Types.Csi;

namespace MiniKube.Kubelet.Tests;

public sealed class CsiAttachmentsTests
{
    [Fact]
    public async Task A_volume_that_is_being_detached_is_not_mounted()
    {
        var attachment = new VolumeAttachment
        {
            Metadata = new() { Name = VolumeAttachments.NameOf("disk", "driver", "node"), DeletionTimestamp = DateTimeOffset.UnixEpoch },
            Status = new() { Attached = true },
        };
        var attachments = new CsiAttachments(new StoredObjects(attachment), "node", TimeProvider.System);

        await Assert.ThrowsAsync<VolumeException>(() => attachments.WaitAsync("driver", "disk", default));
    }
}
