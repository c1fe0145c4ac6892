using System.Collections.Concurrent;
using Microsoft.Playwright;

namespace MiniKube.EndToEnd.Tests.Machine;

/// <summary>The console of the shared cluster, or another page, in Debian's chromium.</summary>
public sealed class ConsolePage(IPlaywright playwright, IBrowser browser, IPage page) : IAsyncDisposable
{
    public IPage Page => page;

    /// <summary>The exceptions of the page, and the errors that the browser has logged.</summary>
    public ConcurrentQueue<string> Errors { get; } = new();

    public static async Task<ConsolePage> OpenAsync(LocalClusterFixture cluster) =>
        await OpenAsync((await cluster.MkAsync("console")).MustSucceed().Output.Trim());

    public static async Task<ConsolePage> OpenAsync(string address)
    {
        var timeout = (float)Shell.Timeout.TotalMilliseconds;
        var playwright = await Playwright.CreateAsync();
        // Without these two settings, an emulated graphics card would draw the moving lines ten times a second.
        var browser = await playwright.Chromium.LaunchAsync(
            new() { ExecutablePath = "/usr/bin/chromium", Timeout = timeout, Args = ["--disable-gpu"] });
        var page = await browser.NewPageAsync(
            new() { ViewportSize = new() { Width = 1440, Height = 810 }, ReducedMotion = ReducedMotion.Reduce });
        var console = new ConsolePage(playwright, browser, page);
        page.SetDefaultTimeout(timeout);
        page.PageError += (_, error) => console.Errors.Enqueue(error);
        page.Console += (_, message) =>
        {
            if (message.Type == "error") console.Errors.Enqueue(message.Text);
        };
        await page.GotoAsync(address);
        return console;
    }

    /// <summary>Leaves a light and a dark picture in <c>artifacts/test-results</c>.</summary>
    public async Task TakePicturesAsync(string name)
    {
        foreach (var (scheme, suffix) in new[] { (ColorScheme.Dark, "dark"), (ColorScheme.Light, "light") })
        {
            await page.EmulateMediaAsync(new() { ColorScheme = scheme });
            await page.ScreenshotAsync(new() { Path = $"{LocalClusterFixture.Root}/artifacts/test-results/{name}-{suffix}.png" });
        }
    }

    public async ValueTask DisposeAsync()
    {
        await browser.DisposeAsync();
        playwright.Dispose();
    }
}
