using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Kubelet.Devices.Claims;
using static MiniKube.Kubelet.Tests.Devices.Claims.ClaimNode;

namespace MiniKube.Kubelet.Tests.Devices.Claims;

public sealed class DraDriversTests
{
    [Fact]
    public async Task A_driver_is_told_that_its_version_is_not_supported()
    {
        await using var node = new ClaimNode();
        Assert.Contains("(v1alpha4.Node)", (await node.InstallAsync("v1alpha4.Node")).Verdict!.Error);
        Assert.Empty(node.Drivers.Connected);
    }

    [Fact]
    public async Task The_newest_instance_gets_the_calls_until_it_dies()
    {
        await using var node = new ClaimNode();
        var old = await node.InstallAsync();
        var instance = node.Drivers.Get(CardDriver.Name);
        var next = await node.InstallAsync(name: "next");
        await node.Claims.PrepareAsync(User(), default);
        await next.StopAsync();
        await node.UntilAsync(() => node.Drivers.Get(CardDriver.Name) == instance, seconds: 1);
        await node.Claims.ReleaseAsync("u-1", default);
        Assert.Equal(("prepare c-1", "unprepare c-1"), (Assert.Single(next.Calls), Assert.Single(old.Calls)));
    }

    [Theory]
    [InlineData(DraDriver.V1)]
    [InlineData(DraDriver.V1Beta1)]
    public async Task A_driver_is_reconnected_without_a_new_registration(string version)
    {
        await using var node = new ClaimNode();
        var driver = await node.InstallAsync(version);
        await driver.StopAsync();
        await node.UntilAsync(() => !node.Drivers.Connected.Any(), seconds: 1);
        await driver.StartAsync(node.Socket());
        await node.UntilAsync(() => node.Drivers.Connected.Any(), seconds: 1);
        Assert.Equal("ab", await node.CardsOfAsync(User()));
    }

    [Fact]
    public async Task A_socket_may_have_the_longest_name_that_fits_below_the_standard_folder()
    {
        await using var node = new ClaimNode();
        await node.InstallAsync();
        File.Move(node.Socket(), node.Socket(new string('x', 107 - "/var/lib/kubelet/plugins_registry/".Length)));
        Assert.True(await node.Plugins.LookAsync(default));
        Assert.Equal("ab", await node.CardsOfAsync(User()));
    }

    [Fact]
    public async Task A_node_that_has_never_had_a_driver_keeps_its_slices()
    {
        await using var node = new ClaimNode();
        var marker = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());

        Assert.Equal(0, await DeletionsAtStartAsync());
        await node.InstallAsync();
        Assert.Equal(1, await DeletionsAtStartAsync());
        File.Delete(marker);

        async Task<int> DeletionsAtStartAsync()
        {
            var deletions = 0;
            var wiper = new SliceWiper(node.Drivers, "n", (_, _) => Task.FromResult(++deletions), node.Time, NullLogger.Instance);
            wiper.RememberDriversIn(marker);
            await wiper.TryWipeAsync(default);
            return deletions;
        }
    }

    [Fact]
    public async Task Slices_are_deleted_at_the_start_and_when_a_driver_stays_away()
    {
        await using var node = new ClaimNode();
        var deleted = new List<string>();
        var wiper = new SliceWiper(node.Drivers, "n", DeleteAsync, node.Time, NullLogger.Instance);
        var driver = await node.InstallAsync();
        node.Api.Away = true;
        Assert.False(await wiper.TryWipeAsync(default));
        node.Api.Away = false;
        Assert.Equal(["spec.nodeName=n,spec.driver!=card.example.com"], await DeletedAfterAsync(0));

        await driver.StopAsync();
        Assert.Empty(await DeletedAfterAsync(29));
        await driver.StartAsync(node.Socket());
        Assert.Empty(await DeletedAfterAsync(60));
        await driver.StopAsync();
        Assert.Equal(["spec.nodeName=n,spec.driver=card.example.com"], await DeletedAfterAsync(30));
        Assert.Empty(await DeletedAfterAsync(30));

        Task DeleteAsync(string selector, CancellationToken _)
        {
            deleted.Add(selector);
            return node.Api.Away ? throw new HttpRequestException("away") : Task.CompletedTask;
        }

        async Task<List<string>> DeletedAfterAsync(int seconds)
        {
            deleted.Clear();
            await node.Plugins.LookAsync(default);
            node.Time.Advance(TimeSpan.FromSeconds(seconds));
            Assert.True(await wiper.TryWipeAsync(default));
            return deleted;
        }
    }

    [Fact]
    public async Task Health_is_reported_with_a_message_that_fits_until_it_expires()
    {
        await using var node = new ClaimNode();
        var (driver, pod) = (await node.InstallAsync(), User(request: "b"));
        await node.Claims.PrepareAsync(pod, default);
        await driver.Health.Writer.WriteAsync(new()
        {
            Device = new() { PoolName = "pool", DeviceName = "b" },
            Health = Dra.Health.HealthStatus.Unhealthy,
            Message = new string('°', 600),
        });
        await node.UntilAsync(() => Card().Health == "Unhealthy");
        Assert.Equal(("example.com/card=b", new string('°', 510) + "..."), (Card().ResourceID, Card().Message));
        node.Time.Advance(TimeSpan.FromSeconds(30));
        Assert.Equal(("Unknown", null), (Card().Health, Card().Message));

        ResourceHealth Card() => node.Claims.HealthOf(pod, pod.Spec!.Containers[0]).Single(s => s.Name == "claim:c/b").Resources!.Single();
    }
}
