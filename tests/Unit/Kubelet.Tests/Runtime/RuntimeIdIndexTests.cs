using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Runtime;

public sealed class RuntimeIdIndexTests
{
    [Fact]
    public void The_ids_of_removed_containers_are_forgotten()
    {
        var ids = new RuntimeIdIndex();
        ids.Add("other", "u-2");
        ids.Learn("u-1", State(Running(Container("main"), "old")));

        ids.Learn("u-1", State(Running(Container("main"), "new")));

        Assert.Null(ids.PodOf("old"));
        Assert.Equal(("u-1", "u-1", "u-2"), (ids.PodOf("new"), ids.PodOf("s-1"), ids.PodOf("other")));
    }
}
