using System.CommandLine;
using MiniKube.Cli.Mk.Commands.Store;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Processes;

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
        _ when saved is not null => throw new CommandException(
            $"--restore needs a machine that is in no cluster; to delete the data in {saved.Paths.Root}, run: mk down --wipe"),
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
        try
        {
            MachineFolder.BeginJoin(member.Paths);
            MachineFolder.Create(member.Cluster);
            ClusterKeys.Unseal(keys, key.Trim(), member.Paths);
            var settings = await File.ReadAllTextAsync(member.Paths.PkiFile(ClusterKeys.SettingsFile), cancellationToken);
            member = WithSettings(member, settings, backup.BucketUrl);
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

        MachineFolder.EndJoin(member.Paths);
        return member;
    }

    /// <summary>The backup decides on the networks. Options can change the rest.</summary>
    /// <param name="bucketUrl">Where the backup is from. It may have been taken before the cluster had a bucket.</param>
    private static Member WithSettings(Member member, string json, string? bucketUrl)
    {
        var (settings, own) = (ClusterSettings.Parse(json), member.Machine);
        JoinChecks.RequireSameFolder(settings, member.Paths);
        return member.With((settings with
        {
            TlsSans = [.. settings.TlsSans.Union(own.TlsSans)],
            LoadBalancerPool = own.LoadBalancerPool.Count > 0 ? own.LoadBalancerPool : settings.LoadBalancerPool,
            ApiAddress = own.ApiAddress ?? (settings.ApiAddress == own.Address ? null : settings.ApiAddress),
            RegistryMirrors = member.Cluster.Spec.RegistryMirrors ?? settings.RegistryMirrors,
            Backups = new BackupSpec
            {
                Url = own.Backups.Url ?? settings.Backups.Url ?? bucketUrl,
                Interval = own.Backups.Interval ?? settings.Backups.Interval,
            },
        }).ApplyTo(member.Cluster.Spec));
    }

    /// <summary>Starts the servers without the agent, which would point the balancer at the former control plane, and removes that.
    /// </summary>
    private static async Task TakeOverAsync(Member member, Progress progress, TimeProvider time, CancellationToken cancellationToken)
    {
        var starter = new MachineStarter(member.Cluster, progress, time);
        await starter.ConfigureAsync(cancellationToken);
        await starter.StartAsync("servers", p => p.Kind is ProcessKind.Store or ProcessKind.ApiServer or ProcessKind.LoadBalancer,
            cancellationToken);
        await starter.WaitForApiAsync(cancellationToken);
        await using var admin = member.Cluster.Connect();
        await ClusterRecord.EnterAsync(admin, member.Cluster.Spec, member.Paths, cancellationToken);
        await ClusterRecord.PublishAsync(admin, ClusterSettings.Of(member.Cluster.Spec, member.Paths), cancellationToken);
        await Departures.ReadmitAsync(admin, member.Machine.Name, null, cancellationToken);
        var record = (await ClusterRecord.FindAsync(admin, cancellationToken))!;
        foreach (var former in record.ControlPlane.Where(m => m.Name != member.Machine.Name))
        {
            await ClusterRecord.RemoveAsync(admin, former.Name, cancellationToken);
            await Departures.RemoveAsync(admin, former.Name, cancellationToken);
            progress.Line("✓", "machines", $"{former.Name} is removed from the cluster");
        }

        var nodes = await admin.Resource<Node>().ListAsync(null, null, cancellationToken);
        if (nodes.Items.Select(node => node.Name).Where(name => name != member.Machine.Name).ToList() is { Count: > 0 } workers)
            progress.Line("!", "workers", $"run the join command below on {string.Join(", ", workers)}, to give them the new address");
    }
}
