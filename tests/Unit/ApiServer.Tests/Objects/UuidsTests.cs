using MiniKube.ControlPlane.ApiServer.Objects;

namespace MiniKube.ApiServer.Tests.Objects;

public sealed class UuidsTests
{
    [Fact]
    public void Each_is_a_new_UUID_of_version_4()
    {
        string[] ids = [.. ParallelEnumerable.Range(0, 1000).Select(_ => Uuids.Next())];
        Assert.Distinct(ids);
        Assert.All(ids, id => Assert.Matches("^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$", id));
    }
}
