using MiniKube.ControlPlane.ControllerManager.Controllers.AttachDetach;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.ControllerManager.Tests.Controllers.AttachDetach;

public sealed class AttachmentPlanTests
{
    private const string Driver = "disk.example.com";

    [Fact]
    public void TheNewDiskOfAReplacedVolumeWaitsUntilTheOldAttachmentIsGone()
    {
        var old = new VolumeAttachment
        {
            Metadata = new() { Name = VolumeAttachments.NameOf("disk-0", Driver, "") },
            Spec = new VolumeAttachmentSpec { Attacher = Driver, Source = new VolumeAttachmentSource { PersistentVolumeName = "v" } },
        };
        var volume = new PersistentVolume
        {
            Metadata = new() { Name = "v" },
            Spec = new() { Csi = new CSIPersistentVolumeSource { Driver = Driver, VolumeHandle = "disk-1" } },
        };

        var plan = AttachmentPlan.For(new Node(), [volume], [old], _ => false);

        Assert.Equal([old], plan.Detach);
        Assert.Empty(plan.Attach);
    }
}
