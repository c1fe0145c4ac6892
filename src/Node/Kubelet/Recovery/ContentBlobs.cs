using System.Collections.Concurrent;
using Containerd.Contents.V1;
using Grpc.Core;
using Grpc.Net.Client;

namespace MiniKube.Node.Kubelet.Recovery;

/// <summary>The manifests, configurations and archives that containerd has downloaded. Calls fail with <see cref="RpcException"/> or
/// <see cref="IOException"/>. Thread-safe.</summary>
internal sealed class ContentBlobs(GrpcChannel channel, ContainerdFolder folder)
{
    private readonly Content.ContentClient _content = new(channel);
    private readonly ConcurrentDictionary<string, bool> _intact = new(StringComparer.Ordinal);

    /// <summary>The downloads that had begun when the kubelet started, each with the time of its last write.</summary>
    private readonly ConcurrentDictionary<string, DateTime> _interrupted =
        new(folder.Downloads().ToDictionary(download => download, LastWrite));

    /// <summary>containerd would continue these downloads after bytes that may never have reached the disk.</summary>
    public void RemoveInterruptedDownloads()
    {
        foreach (var download in _interrupted.Keys)
        {
            // One that has been written to since then belongs to a load that is running.
            if (_interrupted.TryRemove(download, out var written) && LastWrite(download) == written) FolderRemoval.Remove(download);
        }
    }

    /// <summary>Removes the blobs whose files are damaged or missing, so that containerd downloads them again.</summary>
    /// <returns>Whether there was one.</returns>
    public async Task<bool> RemoveDamagedAsync(CancellationToken cancellationToken)
    {
        var options = UnpackedLayers.Options(cancellationToken);
        using var listing = _content.List(new(), options);
        var digests = await listing.ResponseStream.ReadAllAsync(cancellationToken)
            .SelectMany(batch => batch.Info.Select(blob => blob.Digest)).ToListAsync(cancellationToken);
        var damaged = digests.FindAll(digest => digest.StartsWith("sha256:", StringComparison.Ordinal) && !IsIntact(digest));
        foreach (var digest in damaged)
        {
            try
            {
                await _content.DeleteAsync(new() { Digest = digest }, options);
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
            {
                // Another pull, or containerd's garbage collector, has removed it.
            }
        }

        // Nothing refers to the layers of a removed configuration. A pull skips the layers that exist, but does not keep them from the
        // garbage collector, so it could succeed and leave an image without files (containerd's issue 3787).
        if (damaged.Count > 0) await ContainerdCollector.RunAsync(channel, cancellationToken);

        // A file without a record is used too, if a pull needs its digest.
        var unrecorded = folder.BlobDigests().Except(digests).Count(digest => !IsIntact(digest));
        return damaged.Count + unrecorded > 0;
    }

    private static DateTime LastWrite(string download) => File.GetLastWriteTimeUtc(Path.Combine(download, "data"));

    /// <summary>Deletes the file if it is damaged. An intact file is read only once.</summary>
    private bool IsIntact(string digest)
    {
        if (_intact.ContainsKey(digest) && File.Exists(folder.BlobOf(digest))) return true;
        return folder.CheckBlob(digest) && (_intact[digest] = true);
    }
}
