using System.Security.Cryptography;
using System.Text;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>What outlives a machine's membership of a cluster: persistent volumes, backups and the recovery key. Only
/// <c>mk down --wipe</c> deletes them.</summary>
public sealed class KeptData(ClusterPaths paths)
{
    /// <summary>After the name of a backup: the file with the cluster's sealed keys.</summary>
    public const string AttachmentSuffix = ".attachment";

    /// <summary>Whether a folder without a spec is that of a machine that has been reset, and not just any with such names in it.</summary>
    public bool IsLeftOver => File.Exists(KeyFile) || Volumes.Any();

    /// <summary>The node that all volumes belong to; null if there are none, or those of several.</summary>
    public string? FormerName => Nodes.ToList() is [var only] ? only : null;

    /// <summary>Whether the folder of a local cluster also has what a machine has left there.</summary>
    public bool HasFormerCluster => StateFiles.Names(paths.Backups).Any(name => name.StartsWith("former-", StringComparison.Ordinal))
        || Nodes.Except(Enumerable.Range(1, ClusterSpec.MaxReplicas).Select(ClusterNetwork.ControlPlaneNode)
            .Concat(Enumerable.Range(1, ClusterSpec.MaxNodes)).Select(ClusterNetwork.NodeName)).Any();

    private IEnumerable<string> Nodes => Volumes.Select(volume => Path.GetFileName(Path.GetDirectoryName(volume)!)).Distinct();

    private string KeyFile => paths.PkiFile(ClusterKeys.RecoveryKeyFile);

    private IEnumerable<string> Volumes => Entries(paths.Volumes).SelectMany(Entries)
        .Where(volume => Path.GetFileName(volume).StartsWith("pvc-", StringComparison.Ordinal));

    /// <summary>One line for each volume, one for the backups, and one for the key. Empty if there is none of these.</summary>
    public IReadOnlyList<string> Describe() => Describe(_ => true);

    /// <summary>The same, without what a wipe leaves because it is on a disk of its own.</summary>
    public IReadOnlyList<string> DescribeDeletable() => Describe(folder => !StateFiles.IsOnOwnDisk(folder, paths.Root));

    private List<string> Describe(Func<string, bool> includes)
    {
        List<string> lines = [.. Volumes.Where(includes).Select(volume => $"the persistent volume {volume}")];
        var backups = Entries(paths.Backups).SelectMany(entry => Entries(entry).Append(entry)).Count(f => Path.GetExtension(f) == ".db");
        if (backups > 0 && includes(paths.Backups))
            lines.Add($"{backups} backup{(backups == 1 ? "" : "s")} of the store in {paths.Backups}");
        if (File.Exists(KeyFile)) lines.Add($"the recovery key {KeyFile}");
        return lines;
    }

    /// <summary>Before the machine gets the keys of another cluster, moves the former one's recovery key, and the backups that it opens,
    /// into a folder of their own. The new cluster would replace the key, and its retention would delete the backups. Can be repeated.
    /// </summary>
    /// <param name="nextKey">The recovery key of the next cluster; null if that is a new one.</param>
    public void SetAside(string? nextKey, Progress progress)
    {
        if (RegularFiles.ReadEnd(KeyFile)?.Trim() is not { } key || key == nextKey) return;
        var folder = Path.Combine(paths.Backups, $"former-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)))[..8]}");
        FileModes.CreatePrivateFolder(paths.Backups);
        FileModes.CreatePrivateFolder(folder);
        PemFiles.WritePrivate(Path.Combine(folder, ClusterKeys.RecoveryKeyFile), key + "\n");
        var attachments = Directory.GetFiles(paths.Backups, "*" + AttachmentSuffix);
        foreach (var attachment in attachments.Where(file => ClusterKeys.Open(File.ReadAllBytes(file), key) is not null))
        {
            var backup = attachment[..^AttachmentSuffix.Length];
            foreach (var file in ((string[])[backup, backup + ".json", attachment]).Where(File.Exists))
                File.Move(file, Path.Combine(folder, Path.GetFileName(file)), overwrite: true);
        }

        DurableFiles.SyncFolder(folder);
        DurableFiles.SyncFolder(paths.Backups);
        File.Delete(KeyFile);
        progress.Line("✓", "backups", $"those of the former cluster, and its recovery key, are now in {folder}");
    }

    /// <summary>Writes the keys of the cluster that the machine joins or restores, after <see cref="SetAside"/>.</summary>
    /// <exception cref="ClusterException">The key is wrong, or the bytes are damaged. Nothing was changed.</exception>
    public void TakeKeys(byte[] box, string key, Progress progress)
    {
        if (ClusterKeys.Open(box, key) is { } files) SetAside(files.GetValueOrDefault(ClusterKeys.RecoveryKeyFile)?.Trim(), progress);
        ClusterKeys.Unseal(box, key, paths);
    }

    /// <summary>For a folder that <see cref="IsLeftOver"/>. What is on a disk of its own stays.</summary>
    public void Delete()
    {
        foreach (var path in SharedFolder.Deletable(paths, [paths.Backups, paths.Volumes]).Append(KeyFile))
            StateFiles.Remove(path, emptiesMounts: false);
        foreach (var folder in (string[])[paths.Pki, paths.Root]) StateFiles.RemoveIfEmpty(folder);
    }

    private static IEnumerable<string> Entries(string folder) => StateFiles.Names(folder).Select(name => Path.Combine(folder, name));
}
