using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.Deployments;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers.Protections;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.Deployments;

public sealed class DeploymentWriterTests
{
    [Fact]
    public async Task A_plan_from_a_stale_Deployment_does_not_overwrite_a_newer_status()
    {
        await using var client = new InMemoryApi().Client("test");
        var (deployments, writer) = (client.Resource<Deployment>(), Writer(client));
        var stale = await deployments.CreateAsync(Deployment(3, "v1"), default);
        var set = DeploymentPlan.NewReplicaSet(stale, 3, 1);
        await writer.ApplyAsync(stale, new() { Create = set, Revision = "1", Status = new() { Replicas = 3 } }, default);

        var refusal = await Assert.ThrowsAsync<StatusException>(
            () => writer.ApplyAsync(stale, new() { Revision = "1", Status = new() { Replicas = 1 } }, default));

        Assert.True(refusal.IsConflict);
        Assert.Equal(3, (await deployments.GetAsync("default", "web", default)).Status?.Replicas);
    }

    [Fact]
    public async Task An_old_ReplicaSet_that_cannot_be_deleted_does_not_hold_back_the_status()
    {
        await using var client = new InMemoryApi().Client("test");
        var (deployments, writer) = (client.Resource<Deployment>(), Writer(client));
        var deployment = await deployments.CreateAsync(Deployment(3, "v1"), default);
        await client.Resource<ReplicaSet>().CreateAsync(ReplicaSet(0), default);

        // The deletion is refused because the stored ReplicaSet has another uid.
        await Assert.ThrowsAsync<StatusException>(
            () => writer.ApplyAsync(deployment, new() { Delete = [ReplicaSet(0)], Status = new() { Replicas = 3 } }, default));

        Assert.Equal(3, (await deployments.GetAsync("default", "web", default)).Status?.Replicas);
    }

    [Fact]
    public async Task A_ReplicaSet_that_the_selector_would_not_match_is_not_created()
    {
        var api = new InMemoryApi();
        await using var client = api.Client("test");
        var (deployments, writer) = (client.Resource<Deployment>(), Writer(client));
        var selector = new LabelSelector { MatchLabels = new Dictionary<string, string>(App) { ["pod-template-hash"] = "abc" } };
        var web = Deployment(3, "v1");
        web = await deployments.CreateAsync(web with { Spec = web.Spec! with { Selector = selector } }, default);

        await Assert.ThrowsAsync<StatusException>(
            () => writer.ApplyAsync(web, DeploymentPlan.For(web, [], new Dictionary<string, int>(), Now), default));

        Assert.Empty(api.All("replicasets"));
        Assert.Contains((await deployments.GetAsync("default", "web", default)).Status!.Conditions!,
            c => c.Reason == "ReplicaSetCreateError");
    }

    [Fact]
    public async Task An_old_ReplicaSet_that_was_scaled_up_again_is_not_deleted()
    {
        await using var client = new InMemoryApi().Client("test");
        var (sets, writer) = (client.Resource<ReplicaSet>(), Writer(client));
        var deployment = await client.Resource<Deployment>().CreateAsync(Deployment(3, "v1"), default);
        var stale = await sets.CreateAsync(ReplicaSet(0), default);
        await sets.UpdateAsync(stale with { Spec = stale.Spec! with { Replicas = 3 } }, default);

        await Assert.ThrowsAsync<StatusException>(() => writer.ApplyAsync(deployment, new() { Delete = [stale], Status = new() }, default));

        Assert.NotNull(await sets.FindAsync("default", "web", default));
    }

    private static DeploymentWriter Writer(KubeClient client) =>
        new(client, new NoEvents(), new ProtectivePolicy().NewCreationPolicy(TimeProvider.System));
}
