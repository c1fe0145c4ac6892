using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Kinds.Machine;

/// <summary>Starts and stops this machine only. The others go on.</summary>
internal sealed class MachineLifecycle : IClusterLifecycle
{
    public Task<ClusterSpec> AdaptAsync(ClusterPlan plan, IReadOnlyCollection<string>? givenNetworks,
        CancellationToken cancellationToken) => Preflight.ChooseNetworksAsync(plan, givenNetworks, cancellationToken);

    public Task<IReadOnlyList<MachineProblem>> InspectAsync(LocalCluster cluster, CancellationToken cancellationToken) =>
        Preflight.InspectAsync(cluster, cancellationToken);

    public Task<Standing> IdentifyAsync(ClusterSpec spec, ClusterPaths paths, CancellationToken cancellationToken) =>
        MachineIdentity.CheckAsync(spec.RequireMachine(), paths, cancellationToken);

    public Task StartAsync(LocalCluster cluster, Progress progress, CancellationToken cancellationToken) =>
        new MachineStarter(cluster, progress, cluster.Time).RunAsync(cancellationToken);

    public async Task StopAsync(LocalCluster cluster, PodRemover removePods, Progress progress, CancellationToken cancellationToken)
    {
        var stopper = new ClusterStopper(cluster, removePods, progress);
        await stopper.StopProcessesAsync(cancellationToken).ConfigureAwait(false);
        if (cluster.Spec.Machine!.HasSystemd) await new SystemdUnits(cluster.Paths).DisableAsync(cancellationToken).ConfigureAwait(false);
        if (cluster.Spec.ExternalRuntime is not null && ClusterOwner.FindOther(cluster.Paths) is null) ExternalCni.Remove();
        await stopper.CleanUpAsync(
            () => progress.StepAsync("network", () => MachineKernel.ReleaseAsync(cluster, cancellationToken), "rules and routes removed"),
            cancellationToken).ConfigureAwait(false);
    }
}
