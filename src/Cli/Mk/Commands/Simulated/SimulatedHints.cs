using System.Globalization;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Commands.Simulated;

/// <summary>What <c>mk up</c> prints when a simulated cluster is ready.</summary>
internal static class SimulatedHints
{
    /// <param name="context">The cluster's context in <c>~/.kube/config</c>; null if it has none.</param>
    public static string Text(LocalCluster cluster, (string Name, bool IsCurrent)? context, TimeSpan elapsed, bool hasKubectl)
    {
        var (mk, paths, state) = (Installation.Command, cluster.Paths, StateFlag(cluster.Paths));
        var kubectl = hasKubectl ? "kubectl" : mk;
        var (select, note) = context switch
        {
            null => ($"export KUBECONFIG={Installation.Quote(paths.AdminKubeconfig)}", ""),
            { IsCurrent: false, Name: var name } => ($"{kubectl} config use-context {name}", ""),
            { Name: var name } => ("", $"the current context in ~/.kube/config is {name}"),
        };
        (string Command, string Comment)[] lines =
        [
            (select, ""),
            ($"{kubectl} get nodes", note),
            ($"{kubectl} create deploy web --image=nginx", "its pod becomes ready, but no container runs"),
            ($"{mk} status{state}", $"try `{mk} kill{state} node-1`"),
            ($"{mk} fault --help", "faults for one client, such as your operator"),
            ($"{mk} down{state}", "keeps the data; --wipe deletes it"),
        ];
        return string.Create(CultureInfo.InvariantCulture, $"\nThe simulated cluster is ready after {elapsed.TotalSeconds:0.0}s.\n")
            + $"  API:         {cluster.Spec.Simulation!.Server}\n  kubeconfig:  {paths.AdminKubeconfig}\n"
            + (ConsoleProcess.Url(cluster.Spec, paths) is { } url ? $"  console:     {url}\n" : "")
            + "\n" + UpHints.Format(lines.Where(l => l.Command.Length > 0)) + "\n"
            + (state.Length > 0 && ClusterPaths.From(null) is var other && File.Exists(other.SpecFile)
                ? $"\nWithout --state or MK_STATE, these commands mean the cluster in {other.Root}.\n"
                : "");
    }

    /// <summary>What a command needs to find the cluster: nothing, or <c> --state DIR</c>.</summary>
    public static string StateFlag(ClusterPaths paths) =>
        ClusterPaths.From(null).Root == paths.Root ? "" : $" --state {Installation.Quote(paths.Root)}";
}
