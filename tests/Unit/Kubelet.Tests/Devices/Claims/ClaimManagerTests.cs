using MiniKube.Node.Kubelet.Devices;
using MiniKube.Node.Kubelet.Devices.Claims;
using static MiniKube.Kubelet.Tests.Devices.Claims.ClaimNode;

namespace MiniKube.Kubelet.Tests.Devices.Claims;

public sealed class ClaimManagerTests
{
    [Theory]
    [InlineData(DraDriver.V1)]
    [InlineData(DraDriver.V1Beta1)]
    public async Task A_shared_claim_is_prepared_for_the_first_pod_and_unprepared_after_the_last(string version)
    {
        await using var node = new ClaimNode();
        var driver = await node.InstallAsync(version);
        await Task.WhenAll(node.Claims.PrepareAsync(User(), default), node.Claims.PrepareAsync(User("u-2"), default));
        Assert.Equal(("ab", "b"), (await node.CardsOfAsync(User()), await node.CardsOfAsync(User("u-2", request: "b"))));
        Assert.Empty((await node.Claims.EditsAsync(User(), Samples.Container("other"), default)).CdiDevices);
        Assert.Contains("dra_resource_claims_in_use{driver_name=\"<any>\"} 1", node.Metrics.Render());

        await node.Claims.ReleaseAsync("u-1", default);
        await node.Claims.ReleaseAsync("u-1", default);
        Assert.Equal(["prepare c-1"], driver.Calls);
        await node.Claims.ReleaseAsync("u-2", default);
        Assert.Equal(["prepare c-1", "unprepare c-1"], driver.Calls);
        Assert.Empty(node.OnDisk);
    }

    [Fact]
    public async Task A_claim_is_on_disk_before_the_call_and_is_unprepared_even_if_the_call_failed()
    {
        await using var node = new ClaimNode();
        var driver = await node.InstallAsync();
        var recorded = 0;
        (driver.Error, driver.Preparing) = ("busy", () => Task.FromResult(recorded = node.OnDisk.Count()));
        Assert.Equal("NodePrepareResources failed for ResourceClaim cards: busy", await RefusalAsync(node, User()));
        Assert.Equal(1, recorded);

        node.Restart();
        driver.Error = "";
        await Task.WhenAll(node.Claims.ReleaseAsync(Assert.Single(node.Claims.Holders()), default), node.Plugins.LookAsync(default));
        Assert.Equal(["prepare c-1", "unprepare c-1"], driver.Calls);
    }

    [Fact]
    public async Task After_a_restart_only_a_new_sandbox_needs_the_driver_and_nothing_needs_the_API_server()
    {
        await using var node = new ClaimNode();
        var driver = await node.InstallAsync();
        await node.Claims.PrepareAsync(User(), default);
        node.Restart();
        node.Api.Away = true;
        await node.Plugins.LookAsync(default);

        Assert.Equal("ab", await node.CardsOfAsync(User()));
        Assert.Single(driver.Calls);
        await node.Claims.PrepareAsync(User(), default);
        Assert.Equal(["prepare c-1", "prepare c-1"], driver.Calls);
    }

    [Theory]
    [InlineData("")]
    [InlineData("{}")]
    public async Task A_damaged_record_is_made_again(string content)
    {
        await using var node = new ClaimNode();
        await node.InstallAsync();
        await node.Claims.PrepareAsync(User(), default);
        await File.WriteAllTextAsync(Path.Combine(node.Paths.Root, "resource-claims", "c-1.json"), content);
        node.Restart();
        await node.Plugins.LookAsync(default);
        Assert.Equal("ab", await node.CardsOfAsync(User()));
        Assert.Single(node.OnDisk);
    }

    [Theory]
    [InlineData("c-2", "a", "old ResourceClaim with same name cards and different UID c-1 still exists")]
    [InlineData("c-1", "b", "still prepared with other devices")]
    public async Task A_claim_that_has_changed_waits_for_the_pod_that_was_deleted_by_force(string uid, string device, string problem)
    {
        await using var node = new ClaimNode();
        var driver = await node.InstallAsync();
        await node.Claims.PrepareAsync(User(), default);
        node.Api.Objects[0] = Claim(uid, device);
        Assert.Contains(problem, await RefusalAsync(node, User("u-2")));
        await node.Claims.ReleaseAsync("u-1", default);
        await node.Claims.PrepareAsync(User("u-2"), default);
        Assert.Equal(["prepare c-1", "unprepare c-1", $"prepare {uid}"], driver.Calls);
    }

    [Fact]
    public async Task A_pod_that_cannot_use_its_claim_holds_nothing()
    {
        await using var node = new ClaimNode();
        await node.Plugins.LookAsync(default);
        var generated = User().With(spec => spec with { ResourceClaims = [new() { Name = "c", ResourceClaimTemplateName = "t" }] });
        var named = generated with { Status = new() { ResourceClaimStatuses = [new() { Name = "c", ResourceClaimName = "cards" }] } };
        Assert.Contains("not created yet", await RefusalAsync(node, generated));
        Assert.Contains("pod is not owner", await RefusalAsync(node, named));
        Assert.Contains("is not allowed to use", await RefusalAsync(node, User("u-3")));
        Assert.Equal("DRA driver card.example.com is not registered", await RefusalAsync(node, User()));
        Assert.Empty(node.Claims.Holders());
    }

    [Fact]
    public async Task An_extended_resource_gets_its_request_also_from_a_checkpointed_status()
    {
        await using var node = new ClaimNode();
        await node.InstallAsync();
        var extended = new PodExtendedResourceClaimStatus
        {
            ResourceClaimName = "cards",
            RequestMappings = [new() { ContainerName = "other", RequestName = "a" }, new() { ContainerName = "main", RequestName = "b" }],
        };
        var pod = Samples.Pod() with { Status = new() { ExtendedResourceClaimStatus = extended } };
        var status = PodStatusBuilder.Build(Samples.Inputs(pod, Samples.State()));
        Assert.Equal("b", await node.CardsOfAsync(pod with { Status = status }));
        Assert.Null(StatusPatch.Between(pod with { Status = status with { ExtendedResourceClaimStatus = null } }, status));
    }

    private static async Task<string> RefusalAsync(ClaimNode node, Pod pod) =>
        (await Assert.ThrowsAsync<DeviceException>(() => node.Claims.PrepareAsync(pod, default))).Message;
}
