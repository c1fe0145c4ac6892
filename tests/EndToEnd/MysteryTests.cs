using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>Three of the mysteries. <c>mk mystery verify all</c> tests those that suit a cluster.</summary>
[Collection(ClusterCollection.Name)]
public sealed class MysteryTests(LocalClusterFixture cluster) : IAsyncLifetime
{
    private const string Owned = "get namespaces,priorityclasses -l mk.dev/mystery -o name";
    private const string Taints = "kubectl get nodes -o jsonpath='{..taints}'";

    public async ValueTask InitializeAsync() => await cluster.EnsureHealthyAsync();

    public async ValueTask DisposeAsync()
    {
        await MysteryAsync("end");
        Assert.Equal("", (await cluster.KubectlAsync(Owned)).MustSucceed().Output);
    }

    [Fact]
    public async Task A_mystery_is_played_in_the_console()
    {
        await using var console = await ConsolePage.OpenAsync(cluster);
        var page = console.Page;

        await page.ClickAsync("#mysteries");
        await page.ClickAsync("[data-mystery=launch-day]");
        await page.ClickAsync("[data-mystery-verb=check]");
        await page.WaitForSelectorAsync("#mystery >> text=Not solved");
        foreach (var part in (string[])["#status", "#summary", "#diagram", "#timeline"]) Assert.False(await page.IsVisibleAsync(part));
        await page.ClickAsync("[data-mystery-verb=hint]");
        await page.WaitForSelectorAsync("[data-hint='1']");
        await page.ClickAsync("[data-mystery-verb=spoil]");
        await page.WaitForSelectorAsync("#timeline");

        await page.ClickAsync("[data-mystery-verb=reveal]");
        (await cluster.ShellAsync(await page.InnerTextAsync("#mystery pre:last-child"))).MustSucceed();
        await MysteryAsync("check --wait 5m");
        await page.WaitForSelectorAsync("[data-outcome=solved]");
        await page.ClickAsync("[data-mystery-verb=end]");
        await page.WaitForSelectorAsync("#mysteries");
        Assert.Empty(console.Errors);
    }

    [Fact]
    public async Task Shortcuts_do_not_solve_a_mystery()
    {
        await MysteryAsync("start big-sale");
        var ns = (await cluster.KubectlAsync("get namespaces -l mk.dev/mystery -o jsonpath={.items[0].metadata.name}")).Output;
        (await cluster.MkAsync("mystery start")).MustFail().MustSay("a mystery is running");
        (await cluster.MkAsync("mystery check")).MustFail().MustSay("still happens");

        (await cluster.KubectlAsync($"-n {ns} scale deployment --all --replicas=2")).MustSucceed();
        (await cluster.MkAsync("mystery check")).MustFail().MustSay("scaled down");
        (await cluster.KubectlAsync($"-n {ns} delete quota team && kubectl -n {ns} scale deployment --all --replicas=4")).MustSucceed();
        (await cluster.MkAsync("mystery check")).MustFail().MustSay("safeguard");

        // Not the repair that `reveal` shows, but the most that the quota allows.
        (await cluster.KubectlAsync($"-n {ns} create quota team --hard=requests.cpu=500m "
            + $"&& kubectl -n {ns} set resources deployment --all --requests=cpu=125m")).MustSucceed();
        await MysteryAsync("check --wait 5m");
    }

    [Fact]
    [Alone]
    public async Task End_restores_the_cluster_after_start_was_killed()
    {
        (await cluster.ShellAsync($"""
            seen=$(mktemp)
            {Taints} --watch >$seen &
            trap "kill $!; rm $seen" EXIT
            {LocalClusterFixture.Root}/mk mystery start blind-spot &
            until grep -q example.com $seen; do kill -0 $! || exit 1; sleep 0.1; done
            kill -9 $!; wait $! || true
            """)).MustSucceed();
        (await cluster.MkAsync("mystery check")).MustFail();

        await MysteryAsync("end");

        Assert.DoesNotContain("example.com", (await cluster.ShellAsync(Taints)).MustSucceed().Output, StringComparison.Ordinal);
    }

    private async Task<ToolResult> MysteryAsync(string arguments) => (await cluster.MkAsync("mystery " + arguments)).MustSucceed();
}
