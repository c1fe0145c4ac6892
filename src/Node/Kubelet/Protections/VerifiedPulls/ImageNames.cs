using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Node.Kubelet.Runtime;
using static MiniKube.Node.Kubelet.Runtime.CriRuntime;
using Names = Containerd.Images.V1;

namespace MiniKube.Node.Kubelet.Protections.VerifiedPulls;

/// <summary>Gives images their names with containerd's own API. Its CRI plugin learns of each name through an event.</summary>
public sealed class ImageNames(GrpcChannel channel, TimeProvider time)
{
    private static readonly TimeSpan ListingTimeout = TimeSpan.FromMinutes(2), NamePollInterval = TimeSpan.FromMilliseconds(20);

    private readonly CriRuntime _runtime = new(channel, time);
    private readonly Names.Images.ImagesClient _names = new(channel);

    /// <summary>Registers an image by its ID. No pod can use it until it has a name.</summary>
    public async Task AddImageAsync(string id, Names.ContentDescriptor manifest, Dictionary<string, string> labels)
    {
        // Not cancelled: an image that the plugin cannot read must be deleted here, because nothing else would find it.
        await SetNameAsync(id, manifest, labels, CancellationToken.None);
        if (await WaitForImageAsync(id, _ => true, CancellationToken.None) is not null) return;
        await Call(_names.DeleteAsync(new() { Name = id }, NameOptions(CancellationToken.None)), CancellationToken.None);
        throw new RuntimeException("InvalidArgument", "the runtime cannot read the configuration of the image");
    }

    /// <summary>Gives an image more names, taking them from other images. Waits until the last of them is listed.</summary>
    public async Task<Cri.Image> NameImageAsync(string image, IReadOnlyList<string> names, Dictionary<string, string> labels,
        CancellationToken cancellationToken)
    {
        var record = await Call(_names.GetAsync(new() { Name = image }, NameOptions(cancellationToken)), cancellationToken);
        foreach (var name in names) await SetNameAsync(name, record.Image.Target, labels, cancellationToken);
        return await WaitForImageAsync(names[^1], _ => true, cancellationToken)
            ?? throw new RuntimeException("DeadlineExceeded", $"the runtime does not list the name {names[^1]}");
    }

    private async Task SetNameAsync(string name, Names.ContentDescriptor manifest, Dictionary<string, string> labels,
        CancellationToken cancellationToken)
    {
        var record = new Names.Image { Name = name, Target = manifest, Labels = { labels, { "io.cri-containerd.image", "managed" } } };
        try
        {
            await Call(_names.CreateAsync(new() { Image = record }, NameOptions(cancellationToken)), cancellationToken);
        }
        catch (RuntimeException e) when (e.Code == "AlreadyExists")
        {
            var request = new Names.UpdateImageRequest { Image = record, UpdateMask = new() { Paths = { "target" } } };
            await Call(_names.UpdateAsync(request, NameOptions(cancellationToken)), cancellationToken);
        }
    }

    /// <returns>Null after a timeout.</returns>
    public async Task<Cri.Image?> WaitForImageAsync(string name, Func<Cri.Image, bool> isReady, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        while (true)
        {
            if (await _runtime.ImageStatusAsync(name, cancellationToken) is { } image && isReady(image)) return image;
            if (time.GetElapsedTime(started) > ListingTimeout) return null;
            await Task.Delay(NamePollInterval, cancellationToken);
        }
    }

    private CallOptions NameOptions(CancellationToken cancellationToken) => _runtime.NameOptions(cancellationToken);
}
