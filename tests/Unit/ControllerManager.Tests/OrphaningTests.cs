using MiniKube.ControllerManager.Tests.World;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControllerManager.Tests;

public sealed class OrphaningTests
{
    [Fact]
    public async Task Objects_of_other_namespaces_are_left_alone()
    {
        await using var world = new ControllerWorld();
        var owner = await world.CreateAsync(new ConfigMap { Metadata = new() { Namespace = "default", Name = "owner" } });
        var reference = new OwnerReference { ApiVersion = "v1", Kind = "Unknown", Name = "owner", Uid = owner.Uid };
        await world.CreateAsync(new ConfigMap { Metadata = new() { Namespace = "other", Name = "a", OwnerReferences = [reference] } });
        await world.UntilCollectorHasSeenAsync(metadata => new ConfigMap { Metadata = metadata });

        await world.Client.Resource<ConfigMap>().DeleteAsync("default", "owner", new() { PropagationPolicy = "Orphan" }, default);

        await world.Api.UntilAsync(() => world.All<ConfigMap>().Count == 1, "the deletion of the owner");
        Assert.Equal([reference], world.All<ConfigMap>()[0].Metadata!.OwnerReferences);
    }
}
