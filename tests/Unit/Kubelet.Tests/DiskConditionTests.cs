using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Registration;

namespace MiniKube.Kubelet.Tests;

/// <summary><c>mk status</c> and <c>mk doctor</c> read the end of the message.</summary>
public sealed class DiskConditionTests
{
    [Theory]
    [InlineData(true, false, "space")]
    [InlineData(false, true, "inodes")]
    [InlineData(true, true, "space and inodes")]
    public void Disk_pressure_says_what_is_lacking(bool space, bool inodes, string lack)
    {
        var conditions = NodeConditions.Build(new(null, ""), new NodePressures(false, space, false, inodes), [], DateTimeOffset.UnixEpoch);
        Assert.Equal($"kubelet has disk pressure: it lacks {lack}", conditions.Single(c => c.Type == "DiskPressure").Message);
    }
}
