using System.Diagnostics;
using Microsoft.Playwright;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>The site of <c>./mk docs</c>, in a real browser.</summary>
[Trait("Part", "long")]
public sealed class SiteTests
{
    private const string Site = "http://127.0.0.1:4179/manual/", Repository = "https://example.test/minikube";

    [Fact]
    public async Task The_site_is_searched_and_read_on_wide_and_narrow_screens()
    {
        using var server = Process.Start($"{LocalClusterFixture.Root}/mk",
            ["docs", "serve", "--port", "4179", "--base", "/manual", "--repository", Repository]);
        try
        {
            await Shell.UntilAsync("the site is served", async () =>
            {
                Assert.False(server.HasExited, "./mk docs serve has ended");
                var response = await Shell.RunAsync($"curl -fsS --noproxy '*' -o /dev/null {Site}");
                return (response.ExitCode == 0, response.Error);
            }, Shell.BuildTimeout);
            await using var site = await ConsolePage.OpenAsync(Site);
            await ReadAsync(site);
            await FindAsync(site.Page, "quorum", "operate/backups");
            await FindAsync(site.Page, "Ingress", "operate/ingress");
            await FindAsync(site.Page, "backup", "operate/backups");
            await ReadOnPhoneAsync(site);
            Assert.Empty(site.Errors);
        }
        finally
        {
            server.Kill(entireProcessTree: true);
        }
    }

    [Theory]
    [InlineData("--base manual", "--base must be a path")]
    [InlineData("--repository", "--repository needs a value")]
    [InlineData("--port 80", "--port does not apply here")]
    [InlineData("serve --port 70000", "--port must be a number")]
    [InlineData("publish", "unknown argument \"publish\"")]
    public async Task Bad_arguments_are_refused(string arguments, string error) =>
        (await Shell.RunAsync($"{LocalClusterFixture.Root}/mk docs {arguments}")).MustFail().MustSay(error);

    private static async Task ReadAsync(ConsolePage site)
    {
        var page = site.Page;
        await page.ClickAsync(".VPSidebar >> text=Reading the code");
        await page.WaitForSelectorAsync($"main a[href^='{Repository}/blob/HEAD/src/']");
        await page.ClickAsync(".VPSidebar >> text=How it works");
        await page.WaitForSelectorAsync("h3#what-stops-when-the-store-is-down");
        await page.WaitForFunctionAsync("[...document.querySelectorAll('main img')].filter(image => image.naturalWidth > 0).length == 3");
        await site.TakePicturesAsync("site-wide");
    }

    private static async Task FindAsync(IPage page, string word, string result)
    {
        await page.ClickAsync("#local-search button");
        await page.FillAsync("#localsearch-input", word);
        await page.ClickAsync($"a.result[href*='{result}']:has(mark:text-matches('{word}', 'i'))");
        await page.WaitForURLAsync(url => url.Contains(result, StringComparison.Ordinal));
    }

    /// <summary>Tables and code blocks scroll by themselves, so no page is wider than the screen.</summary>
    private static async Task ReadOnPhoneAsync(ConsolePage site)
    {
        await site.Page.SetViewportSizeAsync(390, 800);
        foreach (var path in new[] { "", "docs/", "docs/reference/commands.html", "docs/learn/how-it-works.html" })
        {
            await site.Page.GotoAsync(Site + path);
            await site.Page.WaitForSelectorAsync("main h1");
            Assert.Equal(390, await site.Page.EvaluateAsync<int>("document.documentElement.scrollWidth"));
        }

        await site.TakePicturesAsync("site-narrow");
    }
}
