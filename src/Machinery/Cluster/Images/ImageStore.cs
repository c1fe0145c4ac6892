using System.Formats.Tar;
using System.Globalization;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Images;

/// <summary>The files in which the containerd of a node keeps images. After a power cut they can be behind its records, which an import
/// trusts. This makes an import restore the archives of the layers; the kubelet then repairs the unpacked files from those.</summary>
internal sealed partial class ImageStore(string socket)
{
    private const int MaxManifestBytes = 64 * 1024, MaxLayers = 190;

    private string Root => Path.Combine(Path.GetDirectoryName(socket)!, "containerd");

    private string Blobs => Path.Combine(Root, "io.containerd.content.v1.content/blobs/sha256");

    /// <summary>Deletes the damaged copies of an archive's files, and all damaged manifests, since an import generates some.</summary>
    public void RemoveDamagedBlobs(string archive)
    {
        if (!Directory.Exists(Blobs)) return;
        var small = new DirectoryInfo(Blobs).EnumerateFiles().Where(file => file is { Exists: true, Length: <= MaxManifestBytes });
        foreach (var name in small.Select(file => file.Name).Union(DigestsIn(archive)).Where(name => Digest().IsMatch(name)))
        {
            using var blob = RegularFiles.OpenRead(Path.Combine(Blobs, name));
            if (blob is not null && Hash(blob) != name) File.Delete(Path.Combine(Blobs, name));
        }
    }

    public bool HasLost(string digest) =>
        digest.Split(':') is ["sha256", var name] && Directory.Exists(Root) && !File.Exists(Path.Combine(Blobs, name));

    /// <summary>Creates the folders of the last layers of an interrupted import, if an error says that they are lost. containerd removes
    /// those that belong to no layer.</summary>
    public bool RestoreLostFolders(string error)
    {
        if (LostFolder().Match(error) is not { Success: true } lost) return false;
        var last = int.Parse(lost.Groups[1].Value, CultureInfo.InvariantCulture);
        for (var number = Math.Max(1, last - MaxLayers); number <= last; number++)
            Directory.CreateDirectory($"{Root}/io.containerd.snapshotter.v1.overlayfs/snapshots/{number}/fs");
        return true;
    }

    /// <summary>Waits for other imports, and discards the unfinished writes of earlier ones. containerd would resume them by their names,
    /// whatever they contain.</summary>
    /// <returns>Ends the turn when disposed.</returns>
    public async Task<IDisposable?> BeginImportAsync(CancellationToken cancellationToken)
    {
        var writes = Path.Combine(Root, "io.containerd.content.v1.content/ingest");
        if (!Directory.Exists(writes)) return null;
        // In the cluster of docker compose, a node could put a link in the place of a lock file, so the lock is outside its folder.
        var file = Path.GetFullPath($"../../.{Path.GetFileName(Path.GetDirectoryName(socket))}.lock", Root);
        var turn = await FileLock.TakeAsync(file, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        foreach (var folder in Directory.GetDirectories(writes).Where(folder => Digest().IsMatch(Path.GetFileName(folder))))
        {
            if (RegularFiles.ReadEnd(Path.Combine(folder, "ref")) is { } name && ImportWrite().IsMatch(name)) FolderRemoval.Remove(folder);
        }

        return turn;
    }

    /// <exception cref="ClusterException">The disk has failed.</exception>
    public async Task SyncAsync(CancellationToken cancellationToken)
    {
        if (!Directory.Exists(Root)) return; // not a containerd of mk
        (await Tool.RunAsync("sync", ["-f", Root], cancellationToken: cancellationToken).ConfigureAwait(false)).Require();
    }

    private static List<string> DigestsIn(string archive)
    {
        List<string> digests = [];
        try
        {
            using var tar = new TarReader(File.OpenRead(archive));
            while (tar.GetNextEntry() is { } entry) digests.Add(Hash(entry.DataStream ?? Stream.Null));
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            // The import reports it.
        }

        return digests;
    }

    private static string Hash(Stream content) => Convert.ToHexStringLower(SHA256.HashData(content));

    [GeneratedRegex(@"^\x00*$|^k8s\.io/\d+/(tar|manifest|index)-")]
    private static partial Regex ImportWrite();

    [GeneratedRegex("^[0-9a-f]{64}$")]
    private static partial Regex Digest();

    [GeneratedRegex("/snapshots/([0-9]{1,9})/fs: no such file")]
    private static partial Regex LostFolder();
}
