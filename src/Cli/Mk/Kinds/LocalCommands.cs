using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Doctor;
using MiniKube.Cli.Mk.Mysteries;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Cli.Mk.Kinds;

/// <summary>A cluster that root runs for the user of sudo. The other kinds override what differs.</summary>
internal class LocalCommands : IKindCommands
{
    public virtual string Shell => "";

    public virtual string HintPrefix => "./";

    public virtual bool ConfirmsWipe => false;

    public virtual ClusterSpec WithDefaults(ClusterSpec spec, ClusterSpec? saved) => spec;

    public virtual SavedLists ListsOf(ClusterSpec spec) =>
        new(Machinery.Cluster.Layout.Component.All.ToDictionary(component => component.Kind, component => component.FlagsIn(spec)));

    public virtual string NextSteps(LocalCluster cluster, (string Name, bool IsCurrent)? context) =>
        UpHints.Text(cluster, context, program => Programs.Find(program) is not null);

    public virtual async Task<(string Text, bool IsHealthy)> ReadStatusAsync(LocalCluster cluster, TimeSpan sample, bool allNodes,
        TimeProvider time, CancellationToken cancellationToken)
    {
        var facts = await FactsReader.ReadHarmsAsync(cluster, sample, time, cancellationToken);
        return StatusCommand.Describe(facts, MysteryState.IsUnsolved(cluster.Paths));
    }

    public virtual async Task RenewContextAsync(ClusterPaths paths, Progress progress, CancellationToken cancellationToken)
    {
        if (await SudoUser.FindAsync(cancellationToken) is { } user)
            await new UserKubeconfig(user, paths, progress).AddAsync(cancellationToken);
    }

    public virtual async Task ForgetAsync(LocalCluster cluster, Progress progress, CancellationToken cancellationToken)
    {
        if (await SudoUser.FindAsync(cancellationToken) is { } user)
            await new UserKubeconfig(user, cluster.Paths, progress).RemoveAsync(cancellationToken);
    }

    public virtual Task<IDisposable?> LockAsync(ClusterPaths paths, TimeProvider time, CancellationToken cancellationToken) =>
        Task.FromResult<IDisposable?>(null);
}
