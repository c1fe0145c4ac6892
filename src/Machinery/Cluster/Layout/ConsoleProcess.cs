using System.Globalization;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>The console: a web page for this machine only.</summary>
public static class ConsoleProcess
{
    public static ProcessSpec Of(ClusterPlan plan, ClusterPaths paths) => new()
    {
        Name = "console",
        Kind = ProcessKind.Console,
        FileName = paths.Binary("mk-console"),
        Address = Address(plan.Spec),
        HealthUrl = Address(plan.Spec) + "/livez",
        LogFile = paths.Log("console"),
        Environment = RuntimeSettings.Agent,
        Arguments =
        [
            $"--kubeconfig={paths.AdminKubeconfig}",
            $"--port={plan.Spec.ConsolePort.ToString(CultureInfo.InvariantCulture)}",
            $"--token-file={paths.ConsoleToken}",
            $"--mk={paths.Binary("mk")}",
            $"--state={paths.Root}",
            $"--logs-dir={paths.Logs}",
            .. plan.ConsoleFlags,
        ],
    };

    /// <summary>The address that lets a browser in; null if the cluster has no console, or it has not started yet.</summary>
    public static string? Url(ClusterSpec spec, ClusterPaths paths) =>
        spec.ConsolePort != 0 && File.Exists(paths.ConsoleToken) && File.ReadAllText(paths.ConsoleToken) is { Length: > 0 } token
            ? $"{Address(spec)}/#token={token}"
            : null;

    private static string Address(ClusterSpec spec) => string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{spec.ConsolePort}");
}
