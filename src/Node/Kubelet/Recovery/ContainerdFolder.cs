using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Containerd.Images.V1;

namespace MiniKube.Node.Kubelet.Recovery;

/// <summary>The files behind containerd's records. It synchronizes the records but not all files, and never compares the two.</summary>
/// <param name="Snapshotter">The folder of the snapshotter <c>overlayfs</c>.</param>
internal sealed record ContainerdFolder(string Snapshotter)
{
    public string Snapshots => Path.Combine(Snapshotter, "snapshots");

    /// <summary>Changes whenever an image is loaded or pulled, even one that the node has.</summary>
    public DateTime LastWrite => Directory.GetLastWriteTimeUtc(Path.Combine(Content, "ingest"));

    private string Content => Path.GetFullPath("../io.containerd.content.v1.content", Snapshotter);

    public string FilesOf(string snapshotNumber) => Path.Combine(Snapshots, Path.GetFileName(snapshotNumber), "fs");

    public string BlobOf(string digest) => Path.Combine(Content, "blobs/sha256", Path.GetFileName(digest.Split(':')[^1]));

    /// <summary>The folders of the blobs that are being written.</summary>
    public string[] Downloads() => FolderListing.Folders(Path.Combine(Content, "ingest"));

    public IEnumerable<string> BlobDigests() =>
        FolderListing.Files(Path.Combine(Content, "blobs/sha256")).Select(file => "sha256:" + Path.GetFileName(file));

    /// <summary>Deletes a damaged blob, because containerd would keep it in place of a new copy.</summary>
    /// <returns>Whether the blob is present and intact.</returns>
    public bool CheckBlob(string digest)
    {
        using var file = RegularFiles.OpenRead(BlobOf(digest));
        if (file is null) return false;
        if (Convert.ToHexStringLower(SHA256.HashData(file)) == Path.GetFileName(BlobOf(digest))) return true;
        File.Delete(BlobOf(digest));
        return false;
    }

    /// <summary>The archives of an image's layers, lowest first, according to each of its manifests.</summary>
    /// <param name="digest">That of a manifest or an index.</param>
    public IEnumerable<ContentDescriptor[]> ArchivesOf(string imageId, string digest)
    {
        if (!CheckBlob(digest) || JsonNode.Parse(File.ReadAllBytes(BlobOf(digest))) is not JsonObject document) return [];
        if (document["manifests"] is JsonArray manifests) return manifests.SelectMany(entry => ArchivesOf(imageId, Describe(entry).Digest));
        return Describe(document["config"]).Digest == imageId && document["layers"] is JsonArray layers
            ? [[.. layers.Select(Describe)]]
            : [];
    }

    /// <summary>Gives a layer other files. Running containers may still use the old ones, which are therefore only renamed.</summary>
    public static void Replace(string files, string replacement)
    {
        Directory.CreateDirectory(files);
        Posix.Rename(files, $"{files}.replaced-{Guid.NewGuid():N}");
        Posix.Rename(replacement, files);
    }

    /// <summary>No container may be running.</summary>
    public void RemoveReplaced()
    {
        foreach (var folder in FolderListing.Folders(Snapshots).SelectMany(s => FolderListing.Folders(s, "fs.replaced-*")))
            FolderRemoval.Remove(folder);
    }

    private static ContentDescriptor Describe(JsonNode? entry) =>
        new() { MediaType = $"{entry?["mediaType"]}", Digest = $"{entry?["digest"]}", Size = (long?)entry?["size"] ?? 0 };
}
