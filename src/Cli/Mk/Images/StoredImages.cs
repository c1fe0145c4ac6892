using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Grpc.Client;
using Runtime.V1;
using Records = Containerd.Images.V1;

namespace MiniKube.Cli.Mk.Images;

/// <summary>Lists and removes the images of one node. Calls fail with <see cref="RpcException"/>.</summary>
public sealed class StoredImages(string socket, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);
    private static readonly string[] Required = [PauseImage.Name, "docker.io/library/mk-addons:", "docker.io/library/mk-control-plane:"];
    private readonly GrpcChannel _channel = GrpcChannels.Open("unix://" + socket, new() { MaxReceiveMessageSize = 16 << 20 });

    /// <summary>One entry for each tag. An image without one is named by its digest, or <c>&lt;none&gt;</c>.</summary>
    public async Task<IReadOnlyList<(string Name, string Id, long Bytes)>> ListAsync(CancellationToken cancellationToken)
    {
        var list = await new ImageService.ImageServiceClient(_channel).ListImagesAsync(new(), Options(cancellationToken));
        return
        [
            .. from image in list.Images
               let digest = image.RepoDigests.FirstOrDefault(name => !name.Contains(":fixed-", StringComparison.Ordinal))
               from name in image.RepoTags.DefaultIfEmpty(digest ?? "<none>")
               select (name, image.Id, (long)image.Size),
        ];
    }

    /// <summary>Removes a tag, and with the last one the image. An ID or a digest removes the image with all its tags.</summary>
    /// <returns>False if the node has no such image.</returns>
    /// <exception cref="ClusterException">The cluster needs the image.</exception>
    public async Task<bool> RemoveAsync(string reference, CancellationToken cancellationToken)
    {
        var (images, records) = (new ImageService.ImageServiceClient(_channel), new Records.Images.ImagesClient(_channel));
        var (name, options) = (ArchiveContents.FullName(reference), Options(cancellationToken));
        // containerd's own records also have the images that the CRI cannot read, and a name such as "db" must not be taken for an ID.
        var recorded = await RecordedNamesAsync(records, options);
        var names = (recorded ?? (await ListAsync(cancellationToken)).Select(listed => listed.Name)).ToHashSet(StringComparer.Ordinal);
        var spec = new Runtime.V1.ImageSpec { Image = names.Contains(name) || reference.Length < 12 ? name : reference };
        var image = (await images.ImageStatusAsync(new() { Image = spec }, options)).Image;
        List<string> tags = [.. image?.RepoTags.Where(names.Contains) ?? []];
        var isWhole = image is not null && (!image.RepoTags.Contains(name) || tags.SequenceEqual([name]));
        if (!isWhole && !names.Contains(name)) return false;
        if ((isWhole ? tags : [name]).Any(tag => Required.Any(prefix => tag.StartsWith(prefix, StringComparison.Ordinal))))
            throw new ClusterException("the cluster itself needs this image");
        if (isWhole) await images.RemoveImageAsync(new() { Image = new() { Image = image!.Id } }, options);
        else if (recorded is null) await images.RemoveImageAsync(new() { Image = spec }, options); // CRI-O removes only this tag
        else await records.DeleteAsync(new() { Name = name }, options);
        return true;
    }

    public void Dispose() => _channel.Dispose();

    /// <summary>Null if the runtime is not containerd.</summary>
    private static async Task<IEnumerable<string>?> RecordedNamesAsync(Records.Images.ImagesClient records, CallOptions options)
    {
        try
        {
            return (await records.ListAsync(new(), options)).Images.Select(record => record.Name);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            return null;
        }
    }

    private CallOptions Options(CancellationToken cancellationToken) =>
        new([ContainerdNamespace.Header], (time.GetUtcNow() + Timeout).UtcDateTime, cancellationToken);
}
