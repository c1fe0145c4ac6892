using Microsoft.Playwright;
using MiniKube.EndToEnd.Tests.Machine;
using static MiniKube.EndToEnd.Tests.Machine.ConsoleUpdates;

namespace MiniKube.EndToEnd.Tests;

/// <summary>What the console's page draws of the updates that it is given, in a real browser.</summary>
public sealed class ConsoleDrawingTests(SimulatedConsoleFixture cluster) : IClassFixture<SimulatedConsoleFixture>
{
    private const int Wide = 1440;
    private const int Narrow = 420;

    /// <summary>Whether one end of a line touches each of the two boxes that its name has.</summary>
    private const string JoinsItsEnds = """
        line => {
          const way = line.querySelector('.way');
          const points = [0, way.getTotalLength()]
            .map(at => DOMPoint.fromPoint(way.getPointAtLength(at)).matrixTransform(way.getScreenCTM()));
          const [a, b] = line.dataset.path.split(' ')
            .map(name => document.querySelector(`[data-node="${name}"], [data-process="${name}"]`).getBoundingClientRect());
          const touches = (p, box) => p.x > box.left - 1 && p.x < box.right + 1 && p.y > box.top - 1 && p.y < box.bottom + 1;
          return (touches(points[0], a) && touches(points[1], b)) || (touches(points[0], b) && touches(points[1], a));
        }
        """;

    private static readonly object Objects = new
    {
        nodes = new[] { new { name = "node-1", ready = "True", podCount = 1 } },
        pods = new[] { new { @namespace = "default", name = "web", node = "node-1", state = "Running", ready = true } },
        podCount = 1,
        services = Array.Empty<object>(),
    };

    [Theory]
    [InlineData(Wide)]
    [InlineData(Narrow)]
    public Task Broken_paths_join_their_ends_on_one_machine(int width) => CheckPathsAsync("paths", width, OneMachine,
        [("store-1", "store-2"), ("store-1", "store-3"), ("apiserver-1", "kubelet-node-3"), ("node-1", "node-2")]);

    [Theory]
    [InlineData(Wide)]
    [InlineData(Narrow)]
    public Task Broken_paths_join_their_ends_on_several_machines(int width) => CheckPathsAsync("paths-machines", width, ThreeMachines,
        [("store-m2", "store-m3"), ("apiserver-m1", "kubelet-m2"), ("m1", "m3"), ("apiserver-m2", "m3")]);

    [Fact]
    public async Task A_harm_shows_its_remedy_and_no_empty_row()
    {
        await using var console = await OpenAsync(cluster.Address);
        var page = console.Page;
        var remedy = string.Concat(Enumerable.Repeat("Look for a rule that drops these packets, with `sudo nft list ruleset`. ", 20));
        await page.SendAsync("view", ThreeMachines(Harm("m1 cannot reach m2", remedy)));

        Assert.DoesNotContain("Still works", await page.InnerTextAsync("#status"), StringComparison.Ordinal);
        Assert.False(await page.IsVisibleAsync("#status .command"));
        await page.ClickAsync("#status >> text=Show all");
        Assert.True(await page.EvalOnSelectorAsync<bool>("#status ul", "list => list.scrollHeight <= list.clientHeight"));
        Assert.Empty(console.Errors);
    }

    [Fact]
    public async Task Backticks_become_code_and_nothing_becomes_HTML()
    {
        const string Text = "see `<img src=x>` and <img src=y>";
        await using var console = await OpenAsync(cluster.Address);
        var page = console.Page;
        await page.SendAsync("view", OneMachine(Harm(Text, Text)));
        await page.SendAsync("timeline", new[] { new { time = Time, kind = "fault", process = "", text = Text } });
        await page.ClickAsync("[data-process=store-3]");

        Assert.DoesNotContain("`", await page.InnerHTMLAsync("body"), StringComparison.Ordinal);
        Assert.Equal("mk heal store-3", await page.InnerTextAsync("#details .reason code"));
        Assert.Equal("<img src=x>", await page.InnerTextAsync("#timeline li code"));
        Assert.Equal(0, await page.Locator("#status img, aside img").CountAsync());

        await page.SendAsync("timeline", new[] { new { time = Time, kind = "fault", process = "", text = "a lone ` stays" } });
        await page.WaitForSelectorAsync("#timeline >> text=a lone ` stays");
        Assert.Empty(console.Errors);
    }

    [Theory]
    [InlineData(Wide, "[data-pod='default/web']", "#trace")]
    [InlineData(Wide, "[data-process=store-1]", "#details")]
    [InlineData(Narrow, "[data-pod='default/web']", "#trace")]
    [InlineData(Narrow, "[data-process=scheduler-1]", "#details")]
    public async Task A_panel_opens_in_sight_and_leaves_the_Stop_button_of_a_drill(int width, string clicked, string panel)
    {
        await using var console = await OpenAsync(cluster.Address);
        var page = console.Page;
        await page.SetViewportSizeAsync(width, 600);
        await page.SendAsync("objects", Objects);
        await page.SendAsync("view", OneMachine());
        var steps = Enumerable.Range(0, 12).Select(at => new { step = new { at, kind = "break", text = "mk kill store-1", after = 1 } });
        await page.SendAsync("drill", new { name = "store-leader", started = Time, state = "running", progress = steps });
        await page.WaitForSelectorAsync("#tour >> text=Stop");

        await page.ClickAsync(clicked);

        await console.TakePicturesAsync($"drill-{panel[1..]}-{width}");
        Assert.True(await IsInSightAsync(page.Locator($"{panel} h2")), "the panel is out of sight");
        Assert.True(await IsInSightAsync(page.Locator("#tour header button")), "the Stop button is out of sight");
        Assert.Empty(console.Errors);
    }

    [Fact]
    public async Task A_client_that_fails_makes_the_headline_bad_and_is_not_listed_twice()
    {
        await using var console = await OpenAsync(cluster.Address);
        var page = console.Page;
        var failure = new { title = "Connections to the Service a/web fail", error = "refused", since = Time, mayBeOlder = true };
        await page.SendAsync("clients", new Dictionary<string, object> { ["a/web"] = new { sent = Time, failure.error, failure } });
        await page.SendAsync("view", OneMachine());
        Assert.Equal("outage", await page.GetAttributeAsync("#status", "data-state"));
        Assert.Contains("for at least", await page.InnerTextAsync("#status .since"), StringComparison.Ordinal);

        await page.SendAsync("view", OneMachine(Harm("The Service a/web has no pod", "")));
        Assert.Equal(["The Service a/web has no pod"], await page.Locator("#status strong").AllInnerTextsAsync());
    }

    [Fact]
    public async Task The_earliest_entries_of_a_long_timeline_can_be_shown()
    {
        await using var console = await OpenAsync(cluster.Address);
        var page = console.Page;
        await page.SendAsync("view", OneMachine());
        await page.SendAsync("timeline", Enumerable.Range(0, 400).Select(n => new { time = Time, kind = "fault", text = $"entry {n}" }));

        await page.ClickAsync("text=Show earlier entries");

        Assert.Equal(400, await page.Locator("#timeline li").CountAsync());
    }

    private static Task<bool> IsInSightAsync(ILocator element) => element.EvaluateAsync<bool>("""
        element => {
          const box = element.getBoundingClientRect();
          return element.contains(document.elementFromPoint(box.left + box.width / 2, box.top + box.height / 2));
        }
        """);

    /// <param name="paths">The ends of each are in alphabetical order.</param>
    private async Task CheckPathsAsync(string picture, int width, Func<object[], object> viewOf, (string From, string To)[] paths)
    {
        await using var console = await OpenAsync(cluster.Address);
        var page = console.Page;
        var back = Harm("The way back is broken too", "", (paths[0].To, paths[0].From), (paths[0].From, "not-drawn"));
        await page.SendAsync("view", viewOf([Harm("Some paths are broken", "on m2: `sudo nft list ruleset` shows why", paths), back]));
        await page.SetViewportSizeAsync(width, width == Narrow ? 1500 : 810);
        await console.TakePicturesAsync($"{picture}-{width}");

        Assert.Equal(paths.Length, await page.Locator("[data-path]").CountAsync());
        foreach (var (from, to) in paths)
            Assert.True(await page.EvalOnSelectorAsync<bool>($"[data-path='{from} {to}']", JoinsItsEnds), $"{from} to {to}");
        Assert.Contains("not-drawn", await page.TextContentAsync("#status"), StringComparison.Ordinal);

        await page.SendAsync("view", viewOf([]));
        Assert.Equal(0, await page.Locator("[data-path], [data-broken]").CountAsync());
        Assert.Empty(console.Errors);
    }
}
