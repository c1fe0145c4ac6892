using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Lifecycle;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary>Starts a member with the flags that its components are to have. Unlike the other settings, they change before the API is
/// asked for anything, because the saved ones may be why it does not respond.</summary>
internal sealed class MachineFlags(Member saved, Progress progress, TimeProvider time)
{
    /// <param name="wanted">Only its flags are used.</param>
    /// <returns>The member with these flags, once its node is Ready.</returns>
    public async Task<Member> StartNodeAsync(ClusterSpec wanted, CancellationToken cancellationToken)
    {
        var member = saved.With(saved.Cluster.Spec with { ComponentFlags = wanted.ComponentFlags });
        var change = new FlagChange(member.Cluster, saved.Cluster.Spec, progress);
        if (!change.IsEmpty && saved.Machine.IsControlPlane && saved.Cluster.Process("store").IsRunning)
            await new MachineUpgrade(saved, member, progress, time).CheckAsync(isNewPackage: false, cancellationToken);
        await change.RunAsync(async cluster =>
        {
            var starter = new MachineStarter(cluster, progress, time);
            if (!change.IsEmpty)
            {
                await starter.PrepareAsync(cancellationToken);
                await change.StopAsync(cancellationToken);
            }

            await starter.StartNodeAsync(cancellationToken);
        }, cancellationToken);
        return member;
    }
}
