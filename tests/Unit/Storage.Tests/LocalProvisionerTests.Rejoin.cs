using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Storage.Tests;

public sealed partial class LocalProvisionerTests
{
    [Fact]
    public async Task A_volume_outlives_its_node_and_belongs_to_the_next_one_of_that_name()
    {
        await StartAsync("n1");
        var name = "pvc-" + (await ClaimAsync("data", "standard", "n1")).Uid;
        await _api.UntilAsync(() => Volume(name) is not null, "the volume");
        var diary = Path.Combine(_folder.FullName, "n1", name, "diary");
        await File.WriteAllTextAsync(diary, "old lines");

        var labels = (await _client.Resource<Node>().GetAsync(null, "n1", default)).Labels;
        await _client.Resource<Node>().DeleteAsync(null, "n1", new DeleteOptions(), default);
        var node = await _client.Resource<Node>().CreateAsync(new Node { Metadata = new() { Name = "n1", Labels = labels } }, default);
        var later = await ClaimAsync("later", "standard", "n1");
        await _api.UntilAsync(() => Volume("pvc-" + later.Uid) is not null, "the volume of the later claim");

        var volume = await _client.Resource<PersistentVolume>().GetAsync(null, name, default);
        Assert.True(volume.IsReachableFrom(node));
        Assert.Null(volume.Metadata!.OwnerReferences);
        Assert.Equal("old lines", await File.ReadAllTextAsync(diary));
    }
}
