using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>The commands that <c>mk up</c> suggests when the cluster is ready.</summary>
internal static class UpHints
{
    public const string InContainers = """
        To use it, in the folder of docker-compose.yml:
          export KUBECONFIG=$PWD/.mk/admin.conf
          kubectl get nodes -o wide
          kubectl apply -f deploy/examples/web.yaml
          docker compose exec console mk status      # most commands of mk work like this, also `mk get` and `mk apply`
        """;

    /// <param name="context">The cluster's context in the user's kubeconfig; null if it has none.</param>
    /// <param name="isInstalled">Whether the machine has a program.</param>
    public static string Text(LocalCluster cluster, (string Name, bool IsCurrent)? context, Func<string, bool> isInstalled)
    {
        var (mk, root, paths) = (Installation.Command, Installation.RootCommand, cluster.Paths);
        var kubectl = isInstalled("kubectl") ? "kubectl" : mk;
        var state = paths.Root == ClusterPaths.DefaultRoot ? "" : $" --state {Installation.Quote(paths.Root)}";
        (string Command, string Comment)[] lines =
        [
            .. context switch
            {
                null => [($"export KUBECONFIG={Installation.Quote(paths.AdminKubeconfig)}", "")],
                { IsCurrent: false, Name: var name } => [($"{kubectl} config use-context {name}", "")],
                _ => Array.Empty<(string, string)>(),
            },
            ($"{kubectl} get nodes -o wide",
                context is { IsCurrent: true } own ? $"the current context in ~/.kube/config is {own.Name}" : ""),
            ($"{kubectl} apply -f {Installation.Examples}/web.yaml", ""),
            .. isInstalled(
                "etcdctl") ? [($". {Installation.Quote(paths.EtcdctlEnvironment)}", "then: etcdctl endpoint status --cluster -w table")]
                : Array.Empty<(string, string)>(),
            ($"{mk} status{state}", $"shows every process and which ones lead; try `{root} kill{state} NAME`"),
            ($"{root} ssh{state} {ClusterNetwork.NodeName(cluster.Plan.NodeNumbers[0])}", "then: crictl ps, systemctl status kubelet"),
        ];
        return Format(lines);
    }

    /// <summary>The sentence that ends a start, without its subject.</summary>
    public static string Verdict(Progress progress) => progress.IsLacking
        ? Installation.Hint("has started, but a part of the cluster does not work; `mk doctor` says why.")
        : $"is ready after {progress.Elapsed.TotalSeconds:0.0}s.";

    public static string Format(IEnumerable<(string Command, string Comment)> lines) => "To use it:" + string.Concat(
        lines.Select(l => l.Comment.Length == 0 ? $"\n  {l.Command}" : $"\n  {l.Command,-42} # {l.Comment}"));
}
