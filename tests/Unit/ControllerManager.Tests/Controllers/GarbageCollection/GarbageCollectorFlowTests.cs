using MiniKube.ControllerManager.Tests.World;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.ControllerManager.Tests.Controllers.GarbageCollection;

public sealed class GarbageCollectorFlowTests
{
    [Fact]
    public async Task An_orphaning_deletion_ignores_objects_in_other_namespaces()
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

    [Fact]
    public async Task An_orphaning_deletion_in_a_namespace_ignores_cluster_scoped_objects()
    {
        await using var world = new ControllerWorld();
        var owner = await world.CreateAsync(new ConfigMap { Metadata = new() { Namespace = "default", Name = "owner" } });
        var reference = new OwnerReference { ApiVersion = "v1", Kind = "ConfigMap", Name = "owner", Uid = owner.Uid };
        await world.CreateAsync(new Node { Metadata = new() { Name = "a", OwnerReferences = [reference] } });
        var absent = new OwnerReference { ApiVersion = "v1", Kind = "Node", Name = "absent", Uid = "absent" };
        await world.UntilCollectorHasSeenAsync(m => new Node { Metadata = new() { Name = m.Name, OwnerReferences = [absent] } });

        await world.Client.Resource<ConfigMap>().DeleteAsync("default", "owner", new() { PropagationPolicy = "Orphan" }, default);

        await world.Api.UntilAsync(() => world.All<ConfigMap>().Count == 0, "the deletion of the owner");
        Assert.Equal([reference], Assert.Single(world.All<Node>()).Metadata!.OwnerReferences);
    }

    [Fact]
    public async Task An_orphaning_deletion_removes_a_reference_with_the_wrong_group()
    {
        await using var world = new ControllerWorld();
        var reference = ControllerReference.To(await CreateOwnerAsync(world)) with { ApiVersion = "extensions/v1beta1" };
        await world.CreateAsync(new Secret { Metadata = new() { Namespace = "default", Name = "a", OwnerReferences = [reference] } });
        await world.UntilCollectorHasSeenAsync(metadata => new Secret { Metadata = metadata });

        await OrphanAsync(world);

        Assert.Empty(Assert.Single(world.All<Secret>()).Metadata!.OwnerReferences ?? []);
    }

    [Fact]
    public async Task A_restored_dependent_stays_although_its_owner_is_reported_later()
    {
        await using var world = new ControllerWorld();
        var owner = await CreateOwnerAsync(world);
        var data = await world.CreateAsync(DependentOf(owner, "default"));
        await world.DeleteAsync(owner);
        await world.Api.UntilAsync(() => world.All<Secret>().Count == 0, "the collection of the dependent");
        await world.LagAsync("configmaps");
        world.Api.OnWrite = (kind, o) => o["metadata"]!["uid"] = kind.Kind == "Secret" ? data.Uid : owner.Uid;
        var requests = RequestsForOwner();

        await world.CreateAsync(owner);
        await world.CreateAsync(data);

        await world.Api.UntilAsync(() => RequestsForOwner() > requests || world.All<Secret>().Count == 0, "a decision");
        Assert.Single(world.All<Secret>());

        int RequestsForOwner() => world.Api.Reads.Count(p => p == "/api/v1/namespaces/default/configmaps/owner");
    }

    [Fact]
    public async Task An_owner_that_is_restored_after_an_orphaning_deletion_takes_its_dependents_with_it()
    {
        await using var world = new ControllerWorld();
        var owner = await CreateOwnerAsync(world);
        await OrphanAsync(world);
        world.Api.OnWrite = (_, o) =>
        {
            if ((string?)o["metadata"]!["name"] == "owner") o["metadata"]!["uid"] = owner.Uid;
        };
        await CreateOwnerAsync(world);
        await world.CreateAsync(DependentOf(owner, "default"));

        await world.DeleteAsync(owner);

        await world.Api.UntilAsync(() => world.All<Secret>().All(s => s.Metadata!.OwnerReferences is null or []), "a decision");
        Assert.Empty(world.All<Secret>());
    }

    [Fact]
    public async Task A_reference_to_another_namespace_is_reported()
    {
        await using var world = new ControllerWorld();
        var owner = await CreateOwnerAsync(world);

        await world.CreateAsync(DependentOf(owner, "copy"));

        await world.Api.UntilAsync(() => world.All<Event>().Count > 0 && world.All<Secret>().Count == 0, "an event and the collection");
        var warning = world.All<Event>()[0];
        Assert.Equal(("copy", "OwnerRefInvalidNamespace"), (warning.Namespace, warning.Reason));
        Assert.Equal($"ownerRef [v1/ConfigMap, namespace: copy, name: owner, uid: {owner.Uid}] does not exist in namespace \"copy\"",
            warning.Message);
    }

    [Fact]
    public async Task A_foreground_deletion_of_objects_that_own_each_other_ends()
    {
        await using var world = new ControllerWorld();
        var owner = await CreateOwnerAsync(world);
        var data = await world.CreateAsync(DependentOf(owner, "default"));
        await world.Client.Resource<ConfigMap>().UpdateAsync(
            owner with { Metadata = owner.Metadata! with { OwnerReferences = [ControllerReference.To(data)] } }, default);
        await world.UntilCollectorHasSeenAsync(m => new ConfigMap { Metadata = m });
        await world.UntilCollectorHasSeenAsync(m => new Secret { Metadata = m });

        await world.Client.Resource<ConfigMap>().DeleteAsync("default", "owner", new() { PropagationPolicy = "Foreground" }, default);

        await world.Api.UntilAsync(() => world.All<ConfigMap>().Count + world.All<Secret>().Count == 0, "the deletion of both");
    }

    private static async Task<ConfigMap> CreateOwnerAsync(ControllerWorld world)
    {
        var owner = await world.CreateAsync(new ConfigMap { Metadata = new() { Namespace = "default", Name = "owner" } });
        await world.UntilCollectorHasSeenAsync(m => new ConfigMap { Metadata = m });
        return owner;
    }

    private static async Task OrphanAsync(ControllerWorld world)
    {
        await world.Client.Resource<ConfigMap>().DeleteAsync("default", "owner", new() { PropagationPolicy = "Orphan" }, default);
        await world.Api.UntilAsync(() => world.All<ConfigMap>().Count == 0, "the deletion of the owner");
    }

    private static Secret DependentOf(ConfigMap owner, string ns) =>
        new() { Metadata = new() { Namespace = ns, Name = "data", OwnerReferences = [ControllerReference.To(owner)] } };
}
