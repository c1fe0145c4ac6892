using System.CommandLine;
using Grpc.Core;
using MiniKube.Cli.Mk.Images;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Commands;

public sealed partial class ImageCommand
{
    private const int ShortId = 13;

    private readonly Argument<string[]> _references =
        new("IMAGE") { Description = "the name or ID of an image, as `mk image ls` shows it", Arity = ArgumentArity.OneOrMore };

    private Command BuildList()
    {
        var command = new Command("ls", "List the images of the nodes") { _nodes, _compose, _state };
        command.Aliases.Add("list");
        command.SetAction(ListAsync);
        return command;
    }

    private Command BuildRemove()
    {
        var command = new Command("rm", "Remove images from the nodes; running containers are not affected")
        {
            _references, _nodes, _compose, _state,
        };
        command.Aliases.Add("remove");
        command.SetAction(RemoveAsync);
        return command;
    }

    private async Task<int> ListAsync(ParseResult result, CancellationToken cancellationToken)
    {
        if (await FindConsoleAsync(result, cancellationToken) is { } console)
            return await ShowAsync(await console.RunAsync("ls", [], NodeNames(result), cancellationToken)) ? 0 : 1;
        var (cluster, nodes) = Open(result, "ls");
        List<((string Name, string Id, long Bytes) Image, string Node)> found = [];
        var isComplete = await OnEachNodeAsync(cluster, nodes, "cannot list the images of",
            async (node, images) => found.AddRange((await images.ListAsync(cancellationToken)).Select(image => (image, node))));
        var rows = found.GroupBy(f => f.Image, f => f.Node).OrderBy(g => g.Key.Name, StringComparer.Ordinal).Select(g => (string[])
        [
            g.Key.Name, string.Concat(g.Key.Id.Split(':')[^1].Take(ShortId)), FormattableString.Invariant($"{g.Key.Bytes / 1e6:0.0}MB"),
            string.Join(',', g),
        ]);
        await Console.Out.WriteAsync(TextTable.Format(["IMAGE", "ID", "SIZE", "NODES"], rows), CancellationToken.None);
        return isComplete ? 0 : 1;
    }

    private async Task<int> RemoveAsync(ParseResult result, CancellationToken cancellationToken)
    {
        string[] references = [.. result.GetValue(_references)!.Distinct()];
        if (await FindConsoleAsync(result, cancellationToken) is { } console)
            return await ShowAsync(await console.RunAsync("rm", references, NodeNames(result), cancellationToken)) ? 0 : 1;
        var (cluster, nodes) = Open(result, "rm IMAGE");
        var exitCode = 0;
        foreach (var reference in references)
        {
            List<string> removed = [];
            var isComplete = await OnEachNodeAsync(cluster, nodes, $"{reference} not removed from", async (node, images) =>
            {
                if (await images.RemoveAsync(reference, cancellationToken)) removed.Add(node);
            });
            if (removed.Count > 0) await Console.Out.WriteLineAsync($"{reference} removed from {string.Join(", ", removed)}",
                CancellationToken.None);
            else if (isComplete)
                await Console.Error.WriteLineAsync(Installation.Hint($"error: image \"{reference}\" not found; see `mk image ls`"),
                    CancellationToken.None);
            if (!isComplete || removed.Count == 0) exitCode = 1;
        }

        return exitCode;
    }

    /// <summary>Reports each node that fails, and continues with the others.</summary>
    /// <returns>Whether none has failed.</returns>
    private async Task<bool> OnEachNodeAsync(LocalCluster cluster, IReadOnlyList<int> nodes, string failure,
        Func<string, StoredImages, Task> action)
    {
        var isComplete = true;
        foreach (var node in nodes)
        {
            try
            {
                NodeImages.RequireRuntime(cluster, node);
                using var images = new StoredImages(cluster.Spec.RuntimeSocket(node, cluster.Paths), time);
                await action(cluster.Plan.NodeName(node), images);
            }
            catch (Exception e) when (e is ClusterException or RpcException)
            {
                var reason = e is RpcException call ? call.Status.Detail : Installation.Hint(e.Message);
                await Console.Error.WriteLineAsync($"error: {failure} {cluster.Plan.NodeName(node)}: {reason}");
                isComplete = false;
            }
        }

        return isComplete;
    }
}
