using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Kubelet.Cleanup;
using MiniKube.Node.Kubelet.Devices;
using static MiniKube.Kubelet.Tests.Devices.Claims.ClaimNode;

namespace MiniKube.Kubelet.Tests.Devices.Claims;

/// <summary>Claims in the life of a pod worker.</summary>
public sealed class ClaimedPodTests
{
    private const string NotUnprepared = "Warning FailedKillPod: error killing pod: unprepare dynamic resources: "
        + "NodeUnprepareResources failed for ResourceClaim cards: busy";

    [Fact]
    public async Task A_pod_starts_after_its_claim_is_prepared_and_finishes_after_it_is_unprepared()
    {
        await using var node = new ClaimNode();
        await using var world = new WorkerWorld { Devices = new([node.Claims], _ => Task.CompletedTask) };
        await node.Plugins.LookAsync(default);
        world.Start(User(request: "a"));
        await world.HearAsync(
            "Warning FailedPrepareDynamicResources: Failed to prepare dynamic resources: DRA driver card.example.com is not registered");
        Assert.Null(world.Runtime.LastSandbox);

        var driver = await node.InstallAsync();
        await world.SeeLaterAsync((status, _) => status.Phase == "Running");
        Assert.Equal("example.com/card=a", Assert.Single(world.Runtime.LastContainer!.CDIDevices).Name);

        driver.Error = "busy";
        world.HearExit(world.Runtime.Exit("main", 0));
        await world.HearAsync(NotUnprepared);
        Assert.Equal("Running", world.Latest("u-1")!.Phase);
        driver.Error = "";
        var final = await world.SeeLaterAsync((status, _) => status.Phase == "Succeeded");
        Assert.Empty(node.OnDisk);
        Assert.Equal("claim:c/a", Assert.Single(final.ContainerStatuses![0].AllocatedResourcesStatus!).Name);
    }

    [Fact]
    public async Task A_pod_that_is_deleted_by_force_is_removed_and_its_claim_is_unprepared_later()
    {
        await using var node = new ClaimNode();
        await using var world = new WorkerWorld { Devices = new([node.Claims], _ => Task.CompletedTask) };
        var driver = await node.InstallAsync();
        world.Start(User());
        await world.SeeAsync(status => status.Phase == "Running");
        driver.Error = "busy";
        world.Worker.Update(new PodTarget(User(), Removed: true));
        await node.UntilAsync(() => world.Runtime.IsEmpty);
        Assert.Single(node.OnDisk);
        driver.Error = "";
        world.Worker.Wake();
        await world.Ended;
        Assert.Empty(node.OnDisk);
    }

    [Fact]
    public async Task The_claim_of_a_pod_that_nobody_knows_is_unprepared()
    {
        await using var node = new ClaimNode();
        await using var world = new WorkerWorld();
        var (driver, services, log) = (await node.InstallAsync(), world.Services(), NullLogger.Instance);
        await node.Claims.PrepareAsync(User(), default);
        var pods = new PodManager(services, new PodCheckpoint(services.Paths, log), () => null);
        await new OrphanCollector(pods, world.Runtime, services.Volumes, services.Cgroups, services.Paths, "/", Task.CompletedTask, log)
        {
            Devices = new([node.Claims], _ => Task.CompletedTask),
        }.RunOnceAsync(default);
        Assert.Equal(["prepare c-1", "unprepare c-1"], driver.Calls);
    }

    [Fact]
    public async Task A_container_is_not_created_without_its_devices()
    {
        await using var node = new ClaimNode();
        await using var world = new WorkerWorld { Devices = new([node.Claims], _ => throw new DeviceException("too old")) };
        await node.InstallAsync();
        world.Start(User());
        await world.HearAsync("Warning Failed: Error: too old");
        Assert.Null(world.Runtime.LastContainer);
    }

    [Theory]
    [InlineData("containerd", "1.6.20~ds1", "{}", "containerd 1.6.20~ds1 does not support CDI")]
    [InlineData("containerd", "v1.7.24", "{\"enableCDI\":false}", "enable_cdi = true")]
    [InlineData("containerd", "v1.7.24", "{\"enableCDI\":true}", null)]
    [InlineData("containerd", "v2.2.0-rc.1", "{\"enableCDI\":null}", null)]
    [InlineData("cri-o", "1.26.4", null, "upgrade it to 1.28")]
    [InlineData("other", "0.1", "not JSON", null)]
    public void A_runtime_that_would_ignore_CDI_devices_is_named(string name, string version, string? configuration, string? problem)
    {
        var found = CdiSupport.WhyMissing(new() { RuntimeName = name, RuntimeVersion = version }, configuration);
        if (problem is null) Assert.Null(found);
        else Assert.Contains(problem, found);
    }
}
