using System.CommandLine;
using System.Diagnostics;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Cli.Mk.Commands.Nodes;

/// <summary><c>mk ssh</c>: a shell that looks like one on a node. It has the node's network, mounts and host name, the node's
/// <c>/etc/kubernetes</c>, and the tools with which operators look at a node.</summary>
public static class SshCommand
{
    /// <summary>The environment variable that tells the tools their node.</summary>
    public const string NodeVariable = "MK_NODE";

    /// <summary>The tools are hidden elsewhere. A hidden command prints no help.</summary>
    public static bool IsOnNode => Environment.GetEnvironmentVariable(NodeVariable) is not null;

    /// <summary>Runs in a new mount namespace, so the machine's <c>/etc</c> is not changed.</summary>
    private static string Enter => typeof(SshCommand).Assembly.ReadText("enter-node.sh");

    public static Command Build(TimeProvider time)
    {
        var name = new Argument<string>("NODE") { Description = "a node, such as node-1 or control-plane-1" };
        var words = new Argument<string[]>("COMMAND") { Description = "a shell command, after --; the default is an interactive shell" };
        var state = StateOption.Create();
        var command = new Command("ssh", "Open a shell on a node, or run `mk ssh NODE -- COMMAND` there") { name, words, state };
        command.RequiresRoot().Requires(
            new Need(ClusterFeatures.RealNodes,
                "its nodes have no processes and no files; use `mk describe node NAME`, or `mk logs host`"),
            new Need(ClusterFeatures.NodeShell, "each node is a container; use `docker compose exec NODE bash`"));
        command.SetAction(async (arguments, cancellationToken) =>
        {
            var cluster = arguments.OpenCluster(state, time);
            cluster.Kind.Targets().RequireOwn(cluster, "ssh", arguments.GetValue(name)!);
            string[] shell = arguments.GetValue(words) is { Length: > 0 } given ? ["bash", "-c", string.Join(' ', given)] : ["bash"];
            using var process = Programs.Start(Prepare(cluster, cluster.RequireNode(arguments.GetValue(name)!), shell));
            await process.WaitForExitAsync(cancellationToken);
            return process.ExitCode;
        });
        return command;
    }

    private static ProcessStartInfo Prepare(LocalCluster cluster, int node, string[] shell)
    {
        var (paths, name) = (cluster.Paths, cluster.Plan.NodeName(node));
        var access = cluster.Kind.Targets().ShellOf(cluster.Spec, node);
        var folder = Path.Combine(paths.Node(node), "shell");
        LinkFiles(cluster, node, folder, access.IsControlPlane);
        string[] entering = [.. access.Enter, "unshare"];
        foreach (var tool in access.Tools) WriteTool(Path.Combine(folder, "bin", tool), paths);
        return new ProcessStartInfo(entering[0],
            [.. entering[1..], "--mount", "--propagation=slave", "sh", "-c", Enter, folder, Environment.CurrentDirectory, .. shell])
        {
            Environment =
            {
                [NodeVariable] = name,
                ["MK_STATE"] = paths.Root,
                ["MK_MACHINE"] = $"{Environment.ProcessId}",
                ["KUBECONFIG"] = paths.AdminKubeconfig,
                ["CONTAINER_RUNTIME_ENDPOINT"] = "unix://" + cluster.Spec.RuntimeSocket(node, paths),
                ["CONTAINERD_ADDRESS"] = cluster.Spec.RuntimeSocket(node, paths),
                ["PATH"] = $"{folder}/bin:{Environment.GetEnvironmentVariable("PATH")}",
            },
        };
    }

    private static void LinkFiles(LocalCluster cluster, int node, string folder, bool isControlPlane)
    {
        var paths = cluster.Paths;
        var kubernetes = Path.GetDirectoryName(paths.Manifests(node))!;
        Link(Path.Combine(folder, "etc", "kubernetes"), kubernetes);
        Link(Path.Combine(kubernetes, "kubelet.conf"), paths.Kubeconfig("kubelet-" + cluster.Plan.NodeName(node)));
        if (!isControlPlane) return;
        Link(Path.Combine(kubernetes, "pki"), paths.Pki);
        Link(Path.Combine(kubernetes, "admin.conf"), paths.AdminKubeconfig);
    }

    private static void Link(string path, string target)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        if (!Path.Exists(path)) File.CreateSymbolicLink(path, target);
    }

    /// <summary>A tool is a command of mk. It runs in the namespaces of the machine, which processes that it starts inherit.</summary>
    private static void WriteTool(string file, ClusterPaths paths)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        ProgramForm.Current.Provide(paths.Binaries);
        File.WriteAllText(file, $"""
            #!/bin/sh
            exec nsenter --target "$MK_MACHINE" --mount --net --uts "{paths.Binary("mk")}" {Path.GetFileName(file)} "$@"

            """);
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }
}
