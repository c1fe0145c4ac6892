using System.CommandLine;
using MiniKube.Cli.Mk.Commands.Verbs;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary>This machine as a member of a cluster of <c>mk init</c>, for the commands that change it.</summary>
internal sealed class Member(LocalCluster cluster, TimeProvider time)
{
    public LocalCluster Cluster => cluster;

    public MachineSpec Machine => cluster.Spec.Machine!;

    public ClusterPaths Paths => cluster.Paths;

    /// <summary>Whether its store is to upload backups, and cannot.</summary>
    public bool LacksBucketCredentials =>
        Machine is { IsControlPlane: true, Backups.Url: not null } && !File.Exists(Paths.PkiFile(ClusterKeys.BucketFile));

    /// <summary>What a command needs in order to mean this cluster, with a space before it.</summary>
    public string StateFlag => Paths.Root == ClusterPaths.DefaultRoot ? "" : $" --state {Installation.Quote(Paths.Root)}";

    /// <summary>The version of this program.</summary>
    public static string Version => VersionCommand.OwnVersion().TrimStart('v');

    /// <exception cref="CommandException">This machine is not a member.</exception>
    public static Member Open(ParseResult result, Option<string?> state, TimeProvider time)
    {
        var paths = ClusterPaths.From(result.GetValue(state));
        return Find(result.Kinds, paths, time)
            ?? throw new CommandException($"there is no cluster in {paths.Root}; start one with `mk init`, or join one with `mk join`");
    }

    /// <returns>Null if the state folder has no cluster.</returns>
    /// <exception cref="CommandException">It has one of <c>mk up</c>.</exception>
    public static Member? Find(KindTable kinds, ClusterPaths paths, TimeProvider time)
    {
        if (ClusterSpec.Load(paths) is not { } spec) return null;
        SharedNeeds.Membership.Check("this command", kinds.Of(spec), paths);
        return new Member(new LocalCluster(kinds.Of(spec), spec, paths, time), time);
    }

    /// <exception cref="CommandException">This machine is a worker.</exception>
    public Member RequireControlPlane() => Machine.IsControlPlane ? this : throw new CommandException(
        $"{Machine.Name} is a worker; run this on a machine of the control plane ({Names(ControlPlaneList.Load(Paths).Machines)})");

    /// <exception cref="CommandException">See <see cref="LacksBucketCredentials"/>.</exception>
    public void RequireBucketCredentials()
    {
        if (LacksBucketCredentials)
            throw new CommandException($"the cluster's backups go to {Machine.Backups.Url}, but this machine has no credentials "
                + "for that; give them to it: mk init --backup-url URL --backup-credentials FILE");
    }

    public Task<Standing> IdentifyAsync(CancellationToken cancellationToken) =>
        MachineIdentity.CheckAsync(Machine, Paths, cancellationToken);

    /// <summary>Only one command at a time may add or remove this machine, or restart its processes.</summary>
    /// <exception cref="CommandException">Another one runs.</exception>
    public static IDisposable Lock() => Machinery.Hosting.Files.FileLock.TryTake("/run/mk-machine.lock")
        ?? throw new CommandException("another mk init, join, leave, reset or upgrade is running on this machine");

    public static string Names(IEnumerable<ControlPlaneMachine> machines) => string.Join(", ", machines.Select(m => m.Name));

    public static string PeerUrl(string address) => $"https://{address}:{ControlPlaneAddresses.StorePeerPort}";

    /// <summary>The members of the store, through every machine that this one knows.</summary>
    public StoreMembership Store() => new(StoreUrls, Paths, time);

    /// <summary>The same for a command whose <c>--timeout</c> applies to each change.</summary>
    public StoreMembership Store(TimeSpan timeout) => new(StoreUrls, Paths, time) { Timeout = timeout, CatchUpTimeout = timeout };

    private IEnumerable<string> StoreUrls =>
        ControlPlaneList.Load(Paths).Machines.Select(m => $"https://{m.Address}:{ControlPlaneAddresses.StoreClientPort}");

    public Member With(ClusterSpec spec) => new(cluster.With(spec), time);

    /// <summary>Finishes an interrupted <see cref="ClearAsync"/>, and undoes what has been interrupted before any cluster depended on it.
    /// </summary>
    /// <returns>Whether there was anything to do.</returns>
    public static async Task<bool> FinishClearingAsync(KindTable kinds, ClusterPaths paths, Progress progress, TimeProvider time,
        CancellationToken cancellationToken)
    {
        var (change, member) = (UnfinishedChange.Read(paths), Find(kinds, paths, time));
        if (change == MachineChange.Restore && member is not null)
            await member.ClearAsync(new Progress(TextWriter.Null, time), cancellationToken);
        else if (change is MachineChange.Clear or MachineChange.Restore || (member is null && MachineFolder.IsJoining(paths)))
            MachineFolder.Clear(paths);
        else return false;
        progress.Line("✓", "state", "what an interrupted command had left is cleared");
        return true;
    }

    /// <summary>Stops the processes, with their pods, rules and routes.</summary>
    public Task StopAsync(Progress progress, CancellationToken cancellationToken) => progress.StepAsync("processes",
        () => DownCommand.StopAsync(cluster, Nodes.NodeSandboxes.DefaultTimeout, new Progress(TextWriter.Null, time), cancellationToken),
        "stopped, with their pods, rules and routes");

    /// <summary>Stops everything, and deletes this machine's keys and data, except <see cref="KeptData"/>. The cluster is not told.
    /// </summary>
    public async Task ClearAsync(Progress progress, CancellationToken cancellationToken)
    {
        await StopAsync(progress, cancellationToken);
        await ClearStoppedAsync(progress, cancellationToken);
    }

    /// <summary>The rest of <see cref="ClearAsync"/>, after <see cref="StopAsync"/>.</summary>
    public async Task ClearStoppedAsync(Progress progress, CancellationToken cancellationToken)
    {
        if (Machine.HasSystemd) await new SystemdUnits(Paths).RemoveAsync(cancellationToken);
        if (await SudoUser.FindAsync(cancellationToken) is { } user)
            await new UserKubeconfig(user, Paths, progress).RemoveAsync(cancellationToken);
        MachineFolder.Clear(Paths);
        progress.Line("✓", "state", "deleted");
        foreach (var kept in new KeptData(Paths).Describe()) progress.Line("✓", "kept", kept);
    }

    /// <summary>The verdict on a start, to follow a subject. Only this machine's processes were waited for, so it asks the other members
    /// of the store.</summary>
    public async Task<string> VerdictAsync(Progress progress, CancellationToken cancellationToken)
    {
        if (Machine.IsControlPlane && ControlPlaneList.Load(Paths).Machines.Count > 1)
            foreach (var silent in (await Store().ListAsync(cancellationToken)).Where(m => m is { Responds: false, IsLearner: false }))
                progress.Lacks("store", $"{silent} does not respond");
        return UpHints.Verdict(progress);
    }

    /// <summary>Gives the user of sudo a context for the cluster, if this machine has the administrator's credentials.</summary>
    /// <returns>The first command that the user needs in order to use kubectl; null if there is none.</returns>
    public async Task<string?> ShareAsync(Progress progress, CancellationToken cancellationToken)
    {
        if (!Machine.IsControlPlane) return null;
        var context = cluster.User is { } user ? await new UserKubeconfig(user, Paths, progress).AddAsync(cancellationToken) : null;
        return context is not { } own ? $"export KUBECONFIG={Installation.Quote(Paths.AdminKubeconfig)}"
            : own.IsCurrent ? null : $"kubectl config use-context {own.Name}";
    }
}
