using System.Text.RegularExpressions;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Hosting.Release;

namespace MiniKube.Machinery.Cluster.Packages;

/// <summary>Kubernetes supports a kubectl within one minor version of the server. That of a distribution is often much older.</summary>
internal static partial class KubectlSkew
{
    private static readonly Version Server = KubernetesVersion.Number;

    /// <summary>Returns a warning, or nothing if the version is supported or unknown.</summary>
    /// <param name="kubectl">Its path; null if there is none.</param>
    public static async Task<IReadOnlyList<MachineProblem>> FindAsync(string? kubectl, CancellationToken cancellationToken)
    {
        if (kubectl is null) return [];
        // A wrapper that chooses among versions would contact the current cluster, or wait for a download.
        var printed = await Tool.RunAsync("timeout", ["--signal=KILL", "20", kubectl, "version", "--client"],
            environment: [("KUBECONFIG", "/dev/null")], cancellationToken: cancellationToken).ConfigureAwait(false);
        if (!Version.TryParse(ClientVersion().Match(printed.Output).Groups[1].Value, out var client)
            || Math.Abs(client.Minor - Server.Minor) <= 1) return [];
        return
        [
            new(false, $"{kubectl} has version {client}, and the cluster {Server}",
                "This exceeds the supported minor version skew of +/-1, so some commands may fail.",
                $"install kubectl {Server} (https://kubernetes.io/docs/tasks/tools/), or use `mk get`, `mk apply` and so on"),
        ];
    }

    [GeneratedRegex(@"Client Version: .*?\bv(1\.[0-9]+)\.")]
    private static partial Regex ClientVersion();
}
