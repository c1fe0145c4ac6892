using Grpc.Net.Client;
using MiniKube.Node.Kubelet.Protections.VerifiedPulls;
using MiniKube.Node.Kubelet.Runtime;
using static MiniKube.Node.Kubelet.Runtime.CriRuntime;
using Names = Containerd.Images.V1;

namespace MiniKube.Node.Kubelet.Protections.ImageChecks;

/// <summary>Gives each image a <see cref="FixedName"/> before it is used. containerd takes the files of a container from the first name of
/// its image, even if it is given an ID. Any user can add a name to an image, by pulling a copy of it, and then move that name to other
/// files with a second pull.</summary>
public sealed class FixedImageNames(IPodRuntime inner, GrpcChannel channel, TimeProvider time) : IPodRuntime
{
    private readonly CriRuntime _runtime = new(channel, time);
    private readonly ImageNames _listing = new(channel, time);
    private readonly Names.Images.ImagesClient _names = new(channel);

    public async Task<string> RunPodSandboxAsync(Pod pod, Cri.PodSandboxConfig config, string handler, CancellationToken cancellationToken)
    {
        await EnsureFixedNameAsync(PauseImage, cancellationToken);
        return await inner.RunPodSandboxAsync(pod, config, handler, cancellationToken);
    }

    public async Task<string> CreateContainerAsync(Pod pod, string sandboxId, Cri.ContainerConfig config, Cri.PodSandboxConfig sandbox,
        CancellationToken cancellationToken)
    {
        await EnsureFixedNameAsync(config.Image.Image, cancellationToken);
        return await inner.CreateContainerAsync(pod, sandboxId, config, sandbox, cancellationToken);
    }

    public Task StartContainerAsync(Pod pod, string id, CancellationToken cancellationToken) =>
        inner.StartContainerAsync(pod, id, cancellationToken);

    private async Task EnsureFixedNameAsync(string reference, CancellationToken cancellationToken)
    {
        if (await _runtime.ImageStatusAsync(reference, cancellationToken) is not { } image || image.RepoDigests.Any(FixedName.Is)) return;
        try
        {
            await AddFixedNameAsync(image, cancellationToken);
        }
        catch (RuntimeException e) when (e.Code is "AlreadyExists" or "Unimplemented")
        {
            if (e.Code == "Unimplemented") return; // the runtime is not containerd
            // The CRI does not list the names of an image that was damaged when containerd started, until they are updated.
            var touch = new Names.UpdateImageRequest
            {
                // containerd 1.7 crashes without a target, even though the mask leaves it out.
                Image = new() { Name = FixedName.For(image.Id), Target = new(), Labels = { ["io.cri-containerd.image"] = "managed" } },
                UpdateMask = new() { Paths = { "labels.io.cri-containerd.image" } },
            };
            await Call(_names.UpdateAsync(touch, _runtime.NameOptions(cancellationToken)), cancellationToken);
        }
        if (await _listing.WaitForImageAsync(image.Id, listed => listed.RepoDigests.Any(FixedName.Is), cancellationToken) is null)
            throw new RuntimeException("DeadlineExceeded", $"the runtime does not list the fixed name of image {image.Id}");
    }

    private async Task AddFixedNameAsync(Cri.Image image, CancellationToken cancellationToken)
    {
        var options = _runtime.NameOptions(cancellationToken);
        Names.Image record;
        try
        {
            record = (await Call(_names.GetAsync(new() { Name = image.Id }, options), cancellationToken)).Image;
        }
        catch (RuntimeException e) when (e.IsNotFound && image.RepoDigests.Concat(image.RepoTags).FirstOrDefault() is { } name)
        {
            // The pull was cancelled before it recorded the ID. If this name has moved, the image does not get the fixed one.
            record = (await Call(_names.GetAsync(new() { Name = name }, options), cancellationToken)).Image;
        }
        record.Name = FixedName.For(image.Id);
        await Call(_names.CreateAsync(new() { Image = record }, options), cancellationToken);
    }
}
