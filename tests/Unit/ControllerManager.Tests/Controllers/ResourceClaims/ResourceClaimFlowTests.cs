using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.ResourceClaims;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Controllers.Ownership;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.ResourceClaims;

public sealed class ResourceClaimFlowTests
{
    private static readonly PodResourceClaim Generated = new() { Name = "gpu", ResourceClaimTemplateName = "one" };
    private static readonly PodResourceClaim Shared = new() { Name = "gpu", ResourceClaimName = "shared" };

    private static readonly ResourceClaimTemplate Template = new()
    {
        Metadata = Named("one"),
        Spec = new()
        {
            Metadata = new() { Labels = App },
            Spec = new() { Devices = new() { Requests = [new() { Name = "r", Exactly = new() { AdminAccess = true } }] } },
        },
    };

    [Fact]
    public async Task A_generated_claim_exists_from_when_its_template_does_until_its_pod_ends()
    {
        await using var world = NewWorld();
        var pod = await world.CreateAsync(PodWith("p", Generated));
        await world.Api.UntilAsync(() => world.Api.All("events").Any(e => (string?)e["reason"] == "FailedResourceClaimCreation"), "event");
        await world.CreateAsync(Template);
        var claim = await UntilNamedAsync(world);
        Assert.Matches("^p-gpu-[a-z0-9]{5}$", claim.Name);
        Assert.Equal(App, claim.Labels);
        await world.UntilMetricAsync("""resourceclaim_controller_creates_total{status="success",admin_access="true"} 1""");

        await world.DeleteAsync(claim);
        await world.Api.UntilAsync(() => world.All<ResourceClaim>().Any(c => c.Uid != claim.Uid), "a replacement");
        await AllocateAsync(world, world.All<ResourceClaim>()[0], DeviceClaims.Consumer(pod));
        await world.UntilMetricAsync(
            """resourceclaim_controller_resource_claims{allocated="true",admin_access="true",source="resource_claim_template"} 1""");
        await world.PatchAsync(pod, """{"status":{"phase":"Succeeded"}}""", "status");

        await world.Api.UntilAsync(() => world.All<ResourceClaim>().Count == 0, "the deletion of the claim");
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 2)]
    public async Task A_claim_that_the_cache_lacks_is_used_only_if_it_is_that_of_the_pod(bool isOwned, int claims)
    {
        await using var world = NewWorld(paused: true);
        await world.LagAsync("resourceclaims");
        await world.CreateAsync(Template);
        var pod = await world.CreateAsync(PodWith("p", Generated));
        var first = ResourceClaimPlan.FromTemplate(pod, "gpu", Template, collisions: 0);
        await world.CreateAsync(isOwned ? first : first with { Metadata = Named(first.Name) });

        world.Resume();

        Assert.True(DeviceClaims.IsOwnedBy(await UntilNamedAsync(world), pod));
        Assert.Equal(claims, world.All<ResourceClaim>().Count);
    }

    [Fact]
    public async Task A_shared_claim_is_reserved_for_bound_pods_and_freed_after_the_last()
    {
        await using var world = NewWorld();
        var (a, b) = (await world.CreateAsync(PodWith("a", Shared)), await world.CreateAsync(PodWith("b", Shared)));
        await AllocateAsync(world, await world.CreateAsync(new ResourceClaim { Metadata = Named("shared") }));
        await UntilAsync(world, claim => claim.Status?.ReservedFor?.Count == 2);

        await world.DeleteAsync(a);
        await UntilAsync(world, claim => claim.Status is { ReservedFor: [{ Name: "b" }], Allocation: not null });
        await world.DeleteAsync(b);

        await UntilAsync(world, claim => claim.Status?.Allocation is null && !ResourceClaimPlan.HasFinalizer(claim));
    }

    [Fact]
    public async Task Reservations_stay_for_other_kinds_and_for_a_pod_that_has_replaced_the_cached_one()
    {
        await using var world = NewWorld();
        var old = await world.CreateAsync(PodWith("p", Generated));
        await world.UntilCachedAsync<Pod>(_ => true);
        await world.LagAsync("pods");
        await world.DeleteAsync(old);
        var pod = DeviceClaims.Consumer(await world.CreateAsync(PodWith("p", Shared)));

        await AllocateAsync(world, await world.CreateAsync(new ResourceClaim { Metadata = Named("shared") }),
            pod, pod with { Uid = "gone" }, pod with { Resource = "machines", Uid = "machine" });

        await UntilAsync(world, claim => claim.Status?.ReservedFor?.Count != 3);
        Assert.Equal([pod.Uid, "machine"], world.All<ResourceClaim>()[0].Status!.ReservedFor!.Select(c => c.Uid));
    }

    [Fact]
    public async Task An_allocated_claim_without_consumers_can_be_deleted()
    {
        await using var world = NewWorld();
        var claim = await world.CreateAsync(new ResourceClaim { Metadata = Named("shared") });
        await AllocateAsync(world, claim);

        await world.DeleteAsync(claim);

        await world.Api.UntilAsync(() => world.All<ResourceClaim>().Count == 0, "the deletion");
    }

    [Fact]
    public async Task Slices_are_deleted_with_the_node_that_owns_them()
    {
        await using var world = new ControllerWorld();
        var node = await world.CreateAsync(new Node { Metadata = new() { Name = "n" } });
        await world.CreateAsync(new ResourceSlice { Metadata = new() { Name = "s", OwnerReferences = [ControllerReference.To(node)] } });

        await world.DeleteAsync(node);

        await world.Api.UntilAsync(() => world.All<ResourceSlice>().Count == 0, "the deletion of the slice");
    }

    [Fact]
    public void A_claim_that_no_scheduler_has_allocated_keeps_its_devices() => Assert.NotNull(
        ResourceClaimPlan.Release(new ResourceClaim { Status = new() { Allocation = new(), ReservedFor = [new()] } }, [])!.Allocation);

    [Fact]
    public void Long_names_are_shortened_to_valid_ones() => Assert.All(Enumerable.Range(1, 126), dots =>
    {
        var pod = new Pod { Metadata = Named(string.Concat(Enumerable.Repeat("a.", dots)) + "a") };
        var name = ResourceClaimPlan.FromTemplate(pod, "gpu", Template, collisions: 0).Name;
        Assert.Null(NameRules.Dns1123Subdomain(name));
        Assert.InRange(name.Length, 1, 63);
    });

    private static ControllerWorld NewWorld(bool paused = false) =>
        new(new() { Process = new() { Controllers = ["resourceclaim-controller"] } }, paused);

    private static Pod PodWith(string name, PodResourceClaim entry) =>
        new() { Metadata = Named(name), Spec = new() { Containers = [new() { Name = "c" }], ResourceClaims = [entry] } };

    private static async Task AllocateAsync(ControllerWorld world, ResourceClaim claim, params ResourceClaimConsumerReference[] consumers)
    {
        var claims = world.Client.Resource<ResourceClaim>();
        claim = await claims.UpdateAsync(claim with { Metadata = claim.Metadata! with { Finalizers = [DeviceClaims.Finalizer] } }, default);
        await claims.UpdateStatusAsync(claim with { Status = new() { Allocation = new(), ReservedFor = consumers } }, default);
    }

    private static Task UntilAsync(ControllerWorld world, Func<ResourceClaim, bool> matches) =>
        world.Api.UntilAsync(() => world.All<ResourceClaim>().Any(matches), "the expected claim");

    private static async Task<ResourceClaim> UntilNamedAsync(ControllerWorld world)
    {
        await UntilAsync(world, IsNamed);
        return world.All<ResourceClaim>().Single(IsNamed);

        bool IsNamed(ResourceClaim claim) => DeviceClaims.NamesOf(world.All<Pod>()[0]).Contains(claim.Name);
    }

    private static ObjectMeta Named(string name) => new() { Namespace = "default", Name = name };
}
