using MiniKube.Testing.Local;
using MiniKube.Testing.Waiting;

namespace MiniKube.Testing;

public sealed partial class TestCluster
{
    /// <summary>Runs a program of this machine in the place of a workload that has been applied. Returns when the container's readiness
    /// probe passes, and the ports of its webhooks answer.</summary>
    /// <exception cref="TestClusterException">The program or the workload is not found, the program ends before it is ready, or it is not
    /// ready within <see cref="TestClusterOptions.WaitTimeout"/>.</exception>
    public async Task<RunningProgram> RunLocalAsync(LocalProgram program, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(program);
        var pod = await OpenPodAsync(program, cancellationToken).ConfigureAwait(false);
        return await RunningProgram.StartAsync(pod, Options.WaitTimeout, cancellationToken).ConfigureAwait(false);
    }

    internal Task<LocalPod> OpenPodAsync(LocalProgram program, CancellationToken cancellationToken)
    {
        var settings = new PodSettings
        {
            MaxWait = Options.WaitTimeout.OrInfinite(),
            AdminKubeconfig = _ => KubeconfigPath,
            WaitingFor = WaitingFor,
        };
        return LocalPod.OpenAsync(Api, program, settings, cancellationToken);
    }
}
