using MiniKube.Benchmarks.Cluster;

namespace MiniKube.Benchmarks.Waits;

/// <summary>Two machines of <c>tests/EndToEnd/Machines/lab</c>, which already have containerd and the other programs.</summary>
internal static class MachineWaits
{
    public static async Task RunAsync(Terminal terminal, int size, MeasuredBuild build)
    {
        terminal.Install("lab", MachinesMeasurement.Lab);
        File.CreateSymbolicLink($"{terminal.Folder}/package", build.Package);
        terminal.Write("settings.yaml", Manifests.Settings(applications: 10 * size));
        terminal.Write("deployment.yaml", Manifests.Deployment(replicas: size));
        try
        {
            // Without the sync, the first writes of the store would wait for the files of the machines.
            await terminal.RunAsync("lab start 2; lab install package; sync", Scratch.Interrupted);
            var output = await terminal.TimeAsync("`mk init`", "lab run m1 'sudo mk init 2>&1'");
            await terminal.RunAsync("""
                lab run m1 'mk apply -f -' <settings.yaml
                lab run m1 'mk apply -f -' <deployment.yaml
                lab run m1 'mk rollout status deployment/shop'
                """, Scratch.Interrupted);
            await terminal.TimeAsync("`mk join`", $"lab run m2 '{MachinesMeasurement.JoinCommandIn(output)}'");
            await terminal.TimeAsync("`mk upgrade` of the control plane", "lab run m1 'sudo mk upgrade'");
            await terminal.TimeAsync("`mk upgrade` of the worker", "lab run m2 'sudo mk upgrade'");
        }
        finally
        {
            await terminal.RunAsync("lab stop", CancellationToken.None);
        }
    }
}
