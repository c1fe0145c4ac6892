using System.Globalization;
using MiniKube.ControlPlane.Store.Backups;
using MiniKube.ControlPlane.Store.Backups.Etcd;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Portability;

namespace MiniKube.ControlPlane.Store.Operations.Recovery;

/// <summary>The result of a recovery.</summary>
/// <param name="Cluster">The new cluster with one member.</param>
/// <param name="Snapshot">Its initial state as a saved snapshot.</param>
/// <param name="SetAside">Where the member's old folder is now.</param>
internal sealed record RecoveredMember(RestoredCluster Cluster, string Snapshot, string SetAside);

/// <summary>
/// Turns a surviving member into a new cluster: its whole state is saved as a snapshot, which is restored into a cluster with a new id, a
/// revision far ahead, and this member alone. The old folder is renamed, not deleted. If this is interrupted, either the old member or the
/// new one remains.
/// </summary>
internal static class MemberRecovery
{
    private const string Building = "recovering";

    /// <param name="bump">See <see cref="RestoreOptions.BumpRevision"/>.</param>
    public static async Task<RecoveredMember> RunAsync(string dataFolder, long? bump, CancellationToken cancellationToken)
    {
        using var member = await OfflineMember.ReadAsync(dataFolder, cancellationToken);
        var self = member.Members.Find(member.Owner.MemberId)
            ?? throw new InvalidDataException($"{dataFolder} belongs to a member that was removed from its cluster");
        var file = Path.Combine(dataFolder, string.Create(CultureInfo.InvariantCulture, $"recovered-r{member.State.View.Revision}.db"));
        await SaveAsync(member, file, cancellationToken);

        var building = Path.Combine(dataFolder, Building);
        if (Directory.Exists(building)) Directory.Delete(building, recursive: true);
        var options = new RestoreOptions
        {
            BumpRevision = bump,
            Store = new StoreOptions
            {
                Name = self.Name.Length > 0 ? self.Name : "default",
                DataDir = building,
                InitialAdvertisePeerUrls = [.. self.PeerUrls],
            },
        };
        var cluster = await SnapshotRestore.RestoreAsync(file, options, TimeProvider.System, cancellationToken);
        return new RecoveredMember(cluster, file, Exchange(dataFolder));
    }

    /// <summary>Completes a recovery that was interrupted between its last two steps.</summary>
    public static void Finish(string dataFolder)
    {
        var (member, built) = (Path.Combine(dataFolder, "member"), Path.Combine(dataFolder, Building, "member"));
        if (Directory.Exists(member) || !Directory.Exists(built)) return;
        Directory.Move(built, member);
        DurableFiles.SyncFolder(dataFolder);
        Directory.Delete(Path.Combine(dataFolder, Building));
    }

    /// <summary>Writes the state of a member as a snapshot, and syncs it.</summary>
    public static async Task SaveAsync(OfflineMember member, string file, CancellationToken cancellationToken)
    {
        await using var moment = member.State.CaptureForReading();
        await using var target = new FileStream(
            file,
            new FileStreamOptions
            {
                Mode = FileMode.Create,
                Access = FileAccess.Write,
            }.WithMode(FileModes.PrivateFile));
        var origin = new SnapshotOrigin(moment, member.Members, member.LastIndex, member.HardState.Term)
        {
            ClusterId = member.Owner.ClusterId,
        };
        await new EtcdSnapshotWriter(origin).WriteAsync(target, cancellationToken);
        DurableFiles.Flush(target);
    }

    private static string Exchange(string dataFolder)
    {
        var member = Path.Combine(dataFolder, "member");
        var place = 1;
        while (Directory.Exists($"{member}.before-recover-{place}")) place++;
        var aside = $"{member}.before-recover-{place}";
        DurableFiles.SyncFolder(dataFolder); // the new member must be durable before the old one is renamed
        Directory.Move(member, aside);
        Finish(dataFolder);
        return aside;
    }
}
