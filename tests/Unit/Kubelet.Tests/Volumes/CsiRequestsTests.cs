using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Node.Kubelet.Volumes.Types.Csi;
using Mode = Csi.V1.VolumeCapability.Types.AccessMode.Types.Mode;

namespace MiniKube.Kubelet.Tests.Volumes;

public sealed class CsiRequestsTests
{
    private static readonly CsiVolume Volume = new() { Driver = "d", Handle = "h" };

    [Theory]
    [InlineData("ReadWriteOnce", false, Mode.SingleNodeWriter)]
    [InlineData("ReadWriteOnce", true, Mode.SingleNodeMultiWriter)]
    [InlineData("ReadWriteOncePod", false, Mode.SingleNodeWriter)]
    [InlineData("ReadWriteOncePod", true, Mode.SingleNodeSingleWriter)]
    [InlineData("ReadOnlyMany", true, Mode.MultiNodeReaderOnly)]
    [InlineData("ReadWriteMany", false, Mode.MultiNodeMultiWriter)]
    public void Access_modes_have_their_names_in_the_protocol(string mode, bool knowsSingleWriter, Mode expected) =>
        Assert.Equal(expected, CsiRequests.Capability(Volume with { AccessModes = [mode] }, knowsSingleWriter, null).AccessMode.Mode);

    [Theory]
    [InlineData(null, "ext4", "ReadWriteOnce", false, true)]
    [InlineData(null, "ext4", "ReadWriteOncePod", false, true)]
    [InlineData(null, "ext4", "ReadOnlyMany,ReadWriteOnce", false, true)]
    [InlineData(null, "", "ReadWriteOnce", false, false)]
    [InlineData(null, "ext4", "ReadWriteMany", false, false)]
    [InlineData("File", "", "ReadWriteMany", false, true)]
    [InlineData("File", "", "ReadWriteMany", true, false)]
    [InlineData("None", "ext4", "ReadWriteOnce", false, false)]
    public void The_drivers_policy_says_whether_the_group_is_changed(
        string? policy, string fsType, string modes, bool readOnly, bool changes)
    {
        var persistent = new PersistentVolume { Spec = new() { AccessModes = modes.Split(','), Csi = new() { FsType = fsType } } };
        var volume = CsiVolume.Of(new ResolvedVolume(new Volume { Name = "v" }, persistent), "uid", "ns") with { IsReadOnly = readOnly };
        Assert.Equal(changes, CsiRequests.ChangesGroup(volume, new CSIDriverSpec { FsGroupPolicy = policy }));
    }

    [Fact]
    public void A_driver_must_offer_volumes_in_pods()
    {
        var inline = Volume with { IsEphemeral = true };
        CsiRequests.CheckLifecycle(Volume, null);
        CsiRequests.CheckLifecycle(inline, new CSIDriverSpec { VolumeLifecycleModes = ["Ephemeral"] });
        var refusal = Assert.Throws<VolumeException>(() => CsiRequests.CheckLifecycle(inline, new CSIDriverSpec()));
        Assert.Equal("volume mode \"Ephemeral\" not supported by driver d (only supports [\"Persistent\"])", refusal.Message);
    }
}
