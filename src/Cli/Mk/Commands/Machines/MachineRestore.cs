using System.CommandLine;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Pki;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary><c>mk init --restore</c>: this machine becomes the whole control plane of a cluster from a backup, with that cluster's keys and
/// settings.</summary>
internal sealed class MachineRestore
{
    private readonly Option<string?> _source = new("--restore")
    {
        Description = "create the cluster from a backup: the newest in s3://BUCKET/PREFIX or in a folder, or a single file",
        HelpName = "SOURCE",
    };
    private readonly Option<string?> _key = new("--recovery-key")
    {
        Description = "for --restore: the key that mk init has printed for the cluster, or a file with it",
        HelpName = "KEY",
    };

    public IEnumerable<Option> All => [_source, _key];

    /// <param name="saved">The cluster that this machine is in; null if there is none.</param>
    /// <exception cref="CommandException">One option lacks the other, or the machine is in a cluster.</exception>
    public bool IsGiven(ParseResult result, Member? saved) => (result.GetValue(_source), result.GetValue(_key)) switch
    {
        (null, null) => false,
        (null, _) => throw new CommandException("--recovery-key is for --restore"),
        (_, null) => throw new CommandException("--restore needs --recovery-key, which decrypts the cluster's keys; "
            + $"every machine of its control plane has it in pki/{ClusterKeys.RecoveryKeyFile}"),
        ({ } source, _) when saved is not null && !UnfinishedChange.Is(saved.Paths, MachineChange.StartAfterRestore, source) =>
            throw new CommandException(
            "--restore needs a machine that is in no cluster. If an earlier restore has brought it into this one, run `mk up`. Otherwise "
            + "first run `mk reset`, which keeps the volumes, and adds the store's present data to the backups"),
        _ => true,
    };

    /// <summary>A failure before the former machines are removed leaves nothing behind.</summary>
    /// <returns>This machine with the cluster's settings. Only its servers run.</returns>
    public async Task<Member> RunAsync(ParseResult result, BackupOptions backups, Member member, BucketAccess? bucket, Progress progress,
        TimeProvider time, CancellationToken cancellationToken)
    {
        using var backup = await backups.FetchAsync(result, result.GetValue(_source)!, member.Paths, cancellationToken);
        var keys = backup.Attachment ?? throw new CommandException($"the backup {backup.Name} comes without the cluster's keys; "
            + "only those that the store of a cluster of mk init takes itself have them");
        var key = result.GetValue(_key) is var given && File.Exists(given) ? await File.ReadAllTextAsync(given, cancellationToken) : given!;
        if (key == given && !key.Trim().All(char.IsAsciiHexDigit))
            throw new CommandException("--recovery-key is neither a key of 32 hexadecimal digits nor a file");
        try
        {
            UnfinishedChange.Begin(member.Paths, MachineChange.Restore);
            MachineFolder.Create(member.Cluster);
            new KeptData(member.Paths).TakeKeys(keys, key.Trim(), progress);
            var settings = await File.ReadAllTextAsync(member.Paths.PkiFile(ClusterKeys.SettingsFile), cancellationToken);
            member = WithSettings(member, settings, backup.BucketUrl);
            member = await WithoutTakenApiAddressAsync(member, progress, cancellationToken);
            (bucket ?? backup.AccessTo(member.Machine.Backups.Url))?.Save(member.Paths);
            await progress.StepAsync("restore", () => backup.RestoreAsync(member.Machine.StoreName, Member.PeerUrl(member.Machine.Address),
                member.Paths.Store(1), cancellationToken), $"{backup.Name}, taken at {backup.TakenAt:u}");
            await TakeOverAsync(member, progress, time, cancellationToken);
        }
        catch
        {
            await member.ClearAsync(new Progress(TextWriter.Null, time), CancellationToken.None);
            throw;
        }

        UnfinishedChange.Begin(member.Paths, MachineChange.StartAfterRestore, result.GetValue(_source)!);
        return member;
    }

    /// <summary>The backup decides on the networks. Options can change the rest.</summary>
    /// <param name="bucketUrl">Where the backup is from. It may have been taken before the cluster had a bucket.</param>
    private static Member WithSettings(Member member, string json, string? bucketUrl)
    {
        var (settings, own) = (ClusterSettings.Parse(json), member.Machine);
        JoinChecks.RequireSameFolder(settings, member.Paths);
        var hasOwnPool = own.LoadBalancerPool.Count > 0 || own.LoadBalancersOnNodes;
        return member.With((settings with
        {
            TlsSans = [.. settings.TlsSans.Union(own.TlsSans)],
            LoadBalancerPool = own.LoadBalancersOnNodes ? [] : AddressPools.Union(settings.LoadBalancerPool, own.LoadBalancerPool),
            LoadBalancersOnNodes = hasOwnPool ? own.LoadBalancersOnNodes : settings.LoadBalancersOnNodes,
            Disabled = member.Cluster.Spec.Disabled?.Union(settings.Disabled ?? []).ToList() ?? settings.Disabled,
            ApiAddress = own.ApiAddress ?? (settings.ApiAddress == own.Address ? null : settings.ApiAddress),
            RegistryMirrors = NetworkOptions.MergeMirrors(settings.RegistryMirrors, member.Cluster.Spec.RegistryMirrors),
            Backups = new BackupSpec
            {
                Url = own.Backups.Url ?? settings.Backups.Url ?? bucketUrl,
                Interval = own.Backups.Interval ?? settings.Backups.Interval,
            },
        }).ApplyTo(member.Cluster.Spec));
    }

    /// <summary>The cluster that was backed up may still hold its API address. Clients would then reach either cluster there.</summary>
    private static async Task<Member> WithoutTakenApiAddressAsync(Member member, Progress progress, CancellationToken cancellationToken)
    {
        try
        {
            await MachineApiAddress.RequireFreeAsync(member.Machine, null, cancellationToken);
            return member;
        }
        catch (ClusterException e)
        {
            progress.Line("!", "API address", Installation.Hint($"left out: {e.Message}. To add one later, run: mk init --api-address IP"));
            return member.With(member.Cluster.Spec.On(member.Machine with { ApiAddress = null }));
        }
    }

    private static async Task TakeOverAsync(Member member, Progress progress, TimeProvider time, CancellationToken cancellationToken)
    {
        var takeover = new ControlPlaneTakeover(member, progress, time);
        await takeover.RunAsync(cancellationToken);
        await using var admin = member.Cluster.ConnectPatiently();
        await ClusterRecord.PublishAsync(admin, ClusterSettings.Of(member.Cluster.Spec, member.Paths), cancellationToken);
        await takeover.RemindOfWorkersAsync(cancellationToken);
        var volumes = await admin.Resource<PersistentVolume>().ListAsync(null, null, cancellationToken);
        var nodes = await admin.Resource<Node>().ListAsync(null, null, cancellationToken);
        var folders = new VolumeFolders(member.Paths.Volumes);
        foreach (var line in VolumeNotices(volumes.Items, nodes.Items.Select(n => n.Name), member.Machine.Name, folders))
            progress.Line("!", "volumes", Installation.Hint(line));
    }

    /// <summary>What to do about the volumes of the former control plane. Those of workers are where they were.</summary>
    internal static IEnumerable<string> VolumeNotices(IEnumerable<PersistentVolume> volumes, IEnumerable<string> nodes, string own,
        VolumeFolders folders)
    {
        var (workers, present) = (nodes.Except([own]).ToHashSet(), folders.Read(own));
        return from volume in volumes
               let node = folders.NodeOf(volume)
               where node is not null && !workers.Contains(node) && (node != own || present?.ContainsKey(volume.Name) != true)
               group volume by node into same
               let count = same.Count() == 1 ? "1 volume belongs" : $"{same.Count()} volumes belong"
               let copy = $"No backup has the files: copy them to {folders.PathOf(same.Key, "")}"
               select same.Key == own ? $"{count} to this machine. {copy}"
                   : $"{count} to {same.Key}, and only a machine with that name can use them: run `mk reset` and repeat the restore with "
                       + $"--name {same.Key}, or join another machine with it. {copy} there";
    }
}
