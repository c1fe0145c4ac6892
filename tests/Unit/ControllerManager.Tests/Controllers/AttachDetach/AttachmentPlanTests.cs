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

    [Fact]
    public void The_error_of_a_second_attachment_names_the_pods_that_use_the_volume() =>
        Assert.Equal("Multi-Attach error for volume \"v\" Volume is already used by pod(s) a, b",
            AttachmentPlan.MultiAttachError(new() { Metadata = new() { Name = "v" } }, [Scenario.Pod("b"), Scenario.Pod("a")]));
}
