using System.Runtime.Versioning;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Addons.Console.Commands;
using MiniKube.Addons.Console.Configuration;
using MiniKube.Addons.Console.Watching;

namespace MiniKube.Console.Tests;

[SupportedOSPlatform("linux")]
public sealed class DrillCommandsTests : IDisposable
{
    /// <summary>Takes the place of <c>mk</c>. Its drill runs until it is asked to end.</summary>
    private const string Script = """
        #!/bin/sh
        [ "$2" = list ] && exec echo '[{"name":"frozen"}]'
        trap 'echo "{\"step\":\"repaired\"}"; exit 130' TERM
        echo "{\"step\":\"$3\"}"
        for i in $(seq 1200); do sleep 0.05; done
        """;

    private readonly string _mk = Path.GetTempFileName();

    public void Dispose() => File.Delete(_mk);

    [Fact]
    public async Task One_known_drill_runs_at_a_time_and_repairs_when_it_is_stopped()
    {
        await File.WriteAllTextAsync(_mk, Script);
        File.SetUnixFileMode(_mk, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var pages = new OpenPages();
        using var page = pages.Open()!;
        var drills = new DrillCommands(new ConsoleOptions { Mk = _mk }, pages, TimeProvider.System, NullLogger.Instance);
        var running = drills.RunAsync(stop.Token);
        async Task<string> ShownAsync(string text) =>
            (await page.ReadAsync(stop.Token).FirstAsync(u => u.Json.Contains(text, StringComparison.Ordinal), stop.Token)).Json;

        Assert.Equal("No drill is running", drills.Stop());
        Assert.Equal("There is no such drill", await drills.StartAsync("--state=/", "test", stop.Token));
        Assert.Null(await drills.StartAsync("frozen", "test", stop.Token));
        Assert.Equal("The drill frozen is still running", await drills.StartAsync("frozen", "test", stop.Token));
        await ShownAsync("""{"step":"frozen"}""");
        Assert.Null(drills.Stop());
        Assert.EndsWith("""{"step":"repaired"}],"error":"The drill was stopped."}""", await ShownAsync("ended"), StringComparison.Ordinal);
        Assert.Null(await drills.StartAsync("frozen", "test", stop.Token));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }
}
