using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>The processes of <c>mk up --simulated</c>: the host, which reads its settings from the saved spec, and the console.</summary>
public static class SimulatedLayout
{
    public const string Host = "host";

    internal static IEnumerable<ProcessSpec> Processes(SimulationSpec simulation, ClusterPlan plan, ClusterPaths paths)
    {
        yield return new ProcessSpec
        {
            Name = Host,
            Kind = ProcessKind.Host,
            FileName = paths.Binary("mk-testing-host"),
            Arguments = ["up", $"--state={paths.Root}"],
            Environment = RuntimeSettings.Server,
            Address = simulation.Server,
            HealthUrl = simulation.Server + "/readyz",
            LogFile = paths.Log(Host),
            IsUnprivileged = true,
            Components =
            [
                "store", "API server",
                .. simulation.DisableScheduler ? [] : (string[])["scheduler"],
                .. simulation.Controllers.Count == 0 ? [] : (string[])["controller manager"],
            ],
        };
        if (plan.Spec.ConsolePort == 0) yield break;
        var console = ConsoleProcess.Of(plan, paths);
        yield return console with { Arguments = [.. console.Arguments, "--simulated=true"], IsUnprivileged = true };
    }
}
