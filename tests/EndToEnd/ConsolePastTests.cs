using System.Text.Json.Nodes;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>The console's timeline and its durations, in a real browser. Each test has a simulated cluster of its own.</summary>
public sealed class ConsolePastTests : IAsyncLifetime
{
    private readonly SimulatedConsoleFixture _cluster = new();

    public ValueTask InitializeAsync() => _cluster.InitializeAsync();

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_entry_leads_to_the_state_that_shows_it(bool reloads)
    {
        await using var console = await ConsolePage.OpenAsync(_cluster.Address);
        var page = console.Page;
        await page.WaitForSelectorAsync("[data-process=node-2][data-state=ok]");
        await _cluster.RunAsync("mk pause host");
        await page.WaitForSelectorAsync("[data-process=host][data-state=paused]");
        await _cluster.RunAsync("mk resume host");
        await page.WaitForSelectorAsync("#timeline [data-kind=recovery]");
        await page.WaitForSelectorAsync("#status[data-state=ok]");
        if (reloads) await page.ReloadAsync();

        await page.ClickAsync("#timeline [data-kind=fault] >> text=host was paused");

        await page.WaitForSelectorAsync("#status >> text=as of");
        Assert.Equal("paused", await page.GetAttributeAsync("[data-process=host]", "data-state"));
        Assert.Equal("outage", await page.GetAttributeAsync("#status", "data-state"));
        await console.TakePicturesAsync("past");

        // The slider reaches the time before the fault.
        await page.FillAsync("#timeline input[type=range]", "0");
        await page.WaitForSelectorAsync("[data-process=host][data-state=ok]");
        await page.ClickAsync("text=Back to now");
        await page.WaitForSelectorAsync("#timeline .past >> text=now");
        Assert.Empty(console.Errors);
    }

    [Fact]
    public async Task A_dead_node_counts_from_its_death()
    {
        await _cluster.RunAsync("mk kill node-2");
        await MoveWritesBackAsync("node-2", TimeSpan.FromHours(19));

        await using var console = await ConsolePage.OpenAsync(_cluster.Address);

        Assert.Matches("^since .*, for 19 h$", await console.Page.InnerTextAsync("#status li:has-text('node-2 is dead') .since"));
        await console.Page.ClickAsync("#timeline >> text=node-2 was killed");
        await console.Page.WaitForSelectorAsync("#status .note >> text=first saw it");
        Assert.Equal("down", await console.Page.GetAttributeAsync("[data-process=node-2]", "data-state"));
    }

    [Fact]
    public async Task A_problem_of_unknown_age_says_that_it_may_be_older()
    {
        // Unlike `mk pause`, a signal leaves no record.
        var host = JsonNode.Parse(await _cluster.RunAsync("cat .local/state/mk/run/host.json"))!["pid"];
        await _cluster.RunAsync($"kill -STOP {host}");
        try
        {
            await using var console = await ConsolePage.OpenAsync(_cluster.Address);
            Assert.Contains("for at least", await console.Page.InnerTextAsync("#status .since"), StringComparison.Ordinal);
        }
        finally
        {
            await _cluster.RunAsync($"kill -CONT {host}");
        }
    }

    /// <summary>Changes the times that the API server has recorded of the writes to a node.</summary>
    private Task<string> MoveWritesBackAsync(string node, TimeSpan age) => _cluster.RunAsync($"""
        kubectl get node {node} -o yaml --show-managed-fields |
          sed 's/^    time: .*/    time: "{DateTime.UtcNow - age:s}Z"/' | kubectl replace -f -
        """);
}
