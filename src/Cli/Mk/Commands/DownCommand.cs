using System.CommandLine;
using MiniKube.Cli.Mk.Commands.Nodes;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk down</c>.</summary>
public static class DownCommand
{
    public static Command Build(TimeProvider time)
    {
        var wipe = new Option<bool>("--wipe")
        {
            Description = "also delete the state folder: data, volumes, backups, certificates and logs; on a machine of mk init, "
                + "it asks first if there is a terminal",
        };
        var timeout = new TimeoutOption("each call to a node's container runtime", NodeSandboxes.DefaultTimeout);
        var state = StateOption.Create();
        var command = new Command("down", "Stop the cluster and keep its data for the next `mk up`") { wipe, timeout, state };
        command.RequiresRoot().Requires(
            new Need(ClusterFeatures.Teardown, "it runs in containers; stop it with `docker compose down`; -v also deletes its data"));
        command.SetAction(async (result, cancellationToken) =>
        {
            var paths = ClusterPaths.From(result.GetValue(state));
            var kind = Admission.KindIn(paths, result.Kinds);
            using var turn = kind is not null ? await kind.Commands().LockAsync(paths, time, cancellationToken) : null;
            var (progress, limit) = (new Progress(Console.Error, time), timeout.Read(result));
            if (result.GetValue(wipe)) await new StateWipe(result.Kinds, paths, progress, time).RunAsync(limit, cancellationToken);
            else await StopAsync(result.Kinds.Open(paths, time), limit, progress, cancellationToken);
        });
        return command;
    }

    /// <param name="timeout">For each call to a container runtime.</param>
    internal static Task StopAsync(LocalCluster cluster, TimeSpan timeout, Progress progress, CancellationToken cancellationToken) =>
        cluster.Kind.Lifecycle.StopAsync(cluster, async (socket, token) =>
        {
            var (removed, failure) = await NodeSandboxes.RemoveAllAsync(socket, timeout, token);
            var fate = cluster.Spec.ExternalRuntime is null ? "will be killed" : "may keep running";
            if (failure is not null)
                progress.Line("!", "pods", $"{Path.GetFileName(Path.GetDirectoryName(socket))}: {failure}; what is left {fate}");
            return removed;
        }, progress, cancellationToken);
}
