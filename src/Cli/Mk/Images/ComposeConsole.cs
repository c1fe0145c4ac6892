using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting;

namespace MiniKube.Cli.Mk.Images;

/// <summary>The container of a <c>docker compose</c> cluster in which <c>mk</c> works, seen from the machine that runs Docker.</summary>
internal sealed record ComposeConsole(string Container)
{
    /// <returns>Null if none is running, or Docker cannot be asked.</returns>
    /// <exception cref="CommandException">Several are running.</exception>
    public static async Task<ComposeConsole?> FindAsync(CancellationToken cancellationToken)
    {
        string[] project = Environment.GetEnvironmentVariable("COMPOSE_PROJECT_NAME") is { Length: > 0 } name
            ? [$"--filter=label=com.docker.compose.project={name}"]
            : [];
        try
        {
            var found = await Tool.RunAsync("docker", ["ps", "--format={{.Names}}", "--filter=label=dev.mk.console", .. project],
                cancellationToken: cancellationToken);
            return found.Require().Split('\n', StringSplitOptions.RemoveEmptyEntries) switch
            {
                [] => null,
                [var only] => new ComposeConsole(only),
                var several => throw new CommandException(
                    $"several clusters are running ({string.Join(", ", several)}); choose one with COMPOSE_PROJECT_NAME"),
            };
        }
        catch (ClusterException)
        {
            return null;
        }
    }

    /// <summary>Runs a command of <c>mk image</c> in the container.</summary>
    public Task<ToolResult> RunAsync(string verb, string[] images, IEnumerable<string> nodes, CancellationToken cancellationToken) =>
        Tool.RunAsync("docker", ["exec", Container, "mk", "image", verb, .. images, .. nodes.Select(node => $"--nodes={node}")],
            cancellationToken: cancellationToken);

    /// <summary>Runs <c>mk image load</c> in the container, with the archive on its standard input.</summary>
    public Task<ToolResult> LoadAsync(PreparedArchive archive, IEnumerable<string> nodes, CancellationToken cancellationToken) =>
        Tool.RunAsync("sh",
            [
                "-c", typeof(ComposeConsole).Assembly.ReadText("docker-exec.sh"),
                archive.File, Container, "mk", "image", "load", ImageSources.StandardInput,
                .. archive.Alias is null ? (string[])[] : [$"--name={archive.Alias}"], .. nodes.Select(node => $"--nodes={node}"),
            ],
            cancellationToken: cancellationToken);
}
