using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>The console in a real browser.</summary>
[Collection(ClusterCollection.Name)]
public sealed class ConsoleTests(LocalClusterFixture cluster)
{
    [Fact]
    public async Task A_store_is_killed_and_started_by_clicking()
    {
        await cluster.ExampleAsync();
        await using var console = await ConsolePage.OpenAsync(cluster);
        var page = console.Page;
        Assert.DoesNotContain("token", page.Url, StringComparison.Ordinal);

        await page.ClickAsync("#drills");
        await page.ClickAsync("[data-drill=store-quorum]");
        await page.CheckAsync("text=refuses writes");
        await page.Keyboard.PressAsync("Escape");

        await page.ClickAsync("[data-process=store-2][data-state=ok]");
        await page.ClickAsync("[data-verb=kill]");
        await page.WaitForSelectorAsync("[data-process=store-2][data-state=down]");
        await page.WaitForSelectorAsync("#timeline [data-kind=fault] >> text=store-2");
        Assert.False(LocalClusterFixture.Cluster.Process("store-2").IsRunning);

        await page.ClickAsync("[data-verb=start]");
        await page.WaitForSelectorAsync("[data-process=store-2][data-state=ok]");
        await page.WaitForSelectorAsync("#status[data-state=ok]");
        await page.WaitForSelectorAsync("[data-client=writes][data-state=ok]");
        await page.WaitForSelectorAsync("[data-service='default/web'][data-flows] [data-state=ok]");

        await page.ReloadAsync();
        await page.ClickAsync("#timeline [data-kind=fault] >> text=store-2 was killed");
        await page.WaitForSelectorAsync("#status >> text=as of");
        Assert.Equal("down", await page.GetAttributeAsync("[data-process=store-2]", "data-state"));
        Assert.Empty(console.Errors);
        await LocalClusterFixture.UntilHealthyAsync();
    }

    [Fact]
    public async Task A_Service_without_pods_shows_that_its_clients_are_refused()
    {
        await cluster.ExampleAsync();
        await using var console = await ConsolePage.OpenAsync(cluster);
        var page = console.Page;
        await page.WaitForSelectorAsync("[data-service='default/web'] [data-state=ok]");
        try
        {
            (await cluster.KubectlAsync("scale deployment/web --replicas=0")).MustSucceed();

            await page.WaitForSelectorAsync("[data-service='default/web'] .pods >> text=0/0");
            await page.WaitForSelectorAsync("[data-service='default/web'] [data-state=down][title*='no ready pod']");
            await page.WaitForSelectorAsync("#status[data-state=outage] li >> text=default/web");
            await page.WaitForSelectorAsync("#timeline [data-kind=failure] >> text=default/web");
            await console.TakePicturesAsync("refused");
        }
        finally
        {
            (await cluster.KubectlAsync("scale deployment/web --replicas=3")).MustSucceed();
        }

        await page.WaitForSelectorAsync("#status[data-state=ok]");
        Assert.Empty(console.Errors);
    }
}
