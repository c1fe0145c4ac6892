using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Mk.Tests;

public sealed class WatchTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-watch-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_key_q_quits()
    {
        // script provides the terminal.
        var result = await RunAsync(watch => $"script -qec \"{watch}\" /dev/null", "xq");
        Assert.True(result.ExitCode == 0, result.Output);
    }

    [Fact]
    public async Task A_pipe_gets_no_terminal_escapes() => Assert.DoesNotContain('\e', await FirstFrameAsync());

    [Fact]
    public async Task The_first_frame_has_no_CPU_usage() => Assert.DoesNotContain('%', await FirstFrameAsync());

    [Fact]
    public async Task A_frame_in_a_pipe_starts_with_its_time() =>
        Assert.Matches(@"^--- \d{4}-\d\d-\d\d \d\d:\d\d:\d\d\n", await FirstFrameAsync());

    private async Task<string> FirstFrameAsync()
    {
        var frame = (await RunAsync(watch => $"{watch} | sed '/In total/q'", "")).Output;
        Assert.Contains("In total", frame, StringComparison.Ordinal);
        return frame;
    }

    private async Task<ToolResult> RunAsync(Func<string, string> script, string input)
    {
        var paths = ClusterPaths.From(_folder);
        Directory.CreateDirectory(paths.Conf);
        await File.WriteAllTextAsync(paths.SpecFile,
            """{"stores": 1, "apiServers": 1, "schedulers": 1, "controllerManagers": 1, "nodes": 1}""");
        await File.WriteAllTextAsync(paths.AdminKubeconfig, """
            clusters: [{name: a, cluster: {server: "http://127.0.0.1:1"}}]
            contexts: [{name: a, context: {cluster: a}}]
            current-context: a
            """);
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var watch = $"'{TestedPrograms.PathOf("mk")}' watch --state '{_folder}'";
        return await Tool.RunAsync("sh", ["-c", script(watch)], input, cancellationToken: limit.Token);
    }
}
