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

        // script provides the terminal.
        var command = $"'{Path.Combine(AppContext.BaseDirectory, "mk")}' watch --state '{_folder}'";
        var result = await Tool.RunAsync("script", ["-qec", command, "/dev/null"], "xq", cancellationToken: limit.Token);

        Assert.True(result.ExitCode == 0, result.Output);
    }
}
