using Grpc.Core;

namespace MiniKube.Node.Kubelet.Runtime;

public sealed partial class CriRuntime
{
    internal PullWatchdog? Watchdog { get; init; }

    public async Task<Cri.Image?> ImageStatusAsync(string image, CancellationToken cancellationToken)
    {
        var request = new Cri.ImageStatusRequest { Image = new Cri.ImageSpec { Image = image } };
        return (await Call(_images.ImageStatusAsync(request, Options(cancellationToken)), cancellationToken)).Image;
    }

    public async Task<string> PullImageAsync(string image, Cri.AuthConfig? auth, Cri.PodSandboxConfig? sandbox,
        CancellationToken cancellationToken)
    {
        var request = new Cri.PullImageRequest { Image = new Cri.ImageSpec { Image = image }, Auth = auth, SandboxConfig = sandbox };
        if (Watchdog is not null && PullWatchdog.IsNeededFor(await VersionAsync(cancellationToken)))
            return (await Watchdog.RunAsync(watched => _images.PullImageAsync(request, watched), cancellationToken)).ImageRef;

        var options = new CallOptions(cancellationToken: cancellationToken);
        return (await Call(_images.PullImageAsync(request, options), cancellationToken)).ImageRef;
    }

    public async Task<IReadOnlyList<Cri.Image>> ListImagesAsync(CancellationToken cancellationToken)
    {
        try
        {
            return [.. (await Call(_images.ListImagesAsync(new(), Options(cancellationToken)), cancellationToken)).Images];
        }
        catch (RuntimeException e) when (e.IsTooLarge)
        {
            // The list contains the user of each image, which can have any length. Without a list, no image would be removed again.
            var ids = _names.ListAsync(new() { Filters = { "name~=^sha256:" } }, NameOptions(cancellationToken));
            var images = new List<Cri.Image>();
            foreach (var record in (await Call(ids, cancellationToken)).Images)
            {
                if (await ImageWithoutUserAsync(record.Name, cancellationToken) is { } image) images.Add(image);
            }
            return images;
        }
    }

    public Task RemoveImageAsync(string image, CancellationToken cancellationToken) =>
        IgnoreMissing(
            Call(_images.RemoveImageAsync(new Cri.RemoveImageRequest { Image = new Cri.ImageSpec { Image = image } },
                Options(cancellationToken)), cancellationToken));

    public async Task<IReadOnlyList<Cri.FilesystemUsage>> ImageFileSystemsAsync(CancellationToken cancellationToken) =>
        [.. (await Call(_images.ImageFsInfoAsync(new Cri.ImageFsInfoRequest(), Options(cancellationToken)),
            cancellationToken)).ImageFilesystems];

    private async Task<Cri.Image?> ImageWithoutUserAsync(string id, CancellationToken cancellationToken)
    {
        try
        {
            var image = await ImageStatusAsync(id, cancellationToken);
            image?.Username = "";
            return image;
        }
        catch (RuntimeException e) when (e.IsTooLarge)
        {
            return new Cri.Image { Id = id };
        }
    }
}
