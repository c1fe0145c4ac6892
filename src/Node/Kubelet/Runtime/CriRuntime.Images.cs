using Grpc.Core;

namespace MiniKube.Node.Kubelet.Runtime;

public sealed partial class CriRuntime
{
    public async Task<Cri.Image?> ImageStatusAsync(string image, CancellationToken cancellationToken)
    {
        var request = new Cri.ImageStatusRequest { Image = new Cri.ImageSpec { Image = image } };
        return (await Call(_images.ImageStatusAsync(request, Options(cancellationToken)), cancellationToken)).Image;
    }

    public async Task<string> PullImageAsync(string image, Cri.AuthConfig? auth, Cri.PodSandboxConfig? sandbox,
        CancellationToken cancellationToken)
    {
        var request = new Cri.PullImageRequest { Image = new Cri.ImageSpec { Image = image }, Auth = auth, SandboxConfig = sandbox };
        var options = new CallOptions(cancellationToken: cancellationToken);
        return (await Call(_images.PullImageAsync(request, options), cancellationToken)).ImageRef;
    }

    public async Task<IReadOnlyList<Cri.Image>> ListImagesAsync(CancellationToken cancellationToken) =>
        [.. (await Call(_images.ListImagesAsync(new Cri.ListImagesRequest(), Options(cancellationToken)), cancellationToken)).Images];

    public Task RemoveImageAsync(string image, CancellationToken cancellationToken) =>
        IgnoreMissing(
            Call(_images.RemoveImageAsync(new Cri.RemoveImageRequest { Image = new Cri.ImageSpec { Image = image } },
                Options(cancellationToken)), cancellationToken));

    public async Task<IReadOnlyList<Cri.FilesystemUsage>> ImageFileSystemsAsync(CancellationToken cancellationToken) =>
        [.. (await Call(_images.ImageFsInfoAsync(new Cri.ImageFsInfoRequest(), Options(cancellationToken)),
            cancellationToken)).ImageFilesystems];
}
