using Containerd.Images.V1;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Integration.Tests.Node;

public sealed class ImageNameTests
{
    private const string Busybox = "docker.io/library/busybox:1.35";
    private const string Spec = "  containers: [{name: c, image: 'busybox:1.35', command: [sleep, '600']}]";
    private static readonly Metadata Headers = [ContainerdNamespace.Header];

    /// <summary>containerd records the ID of an image after its name, so a pull that is cancelled can leave only the name.</summary>
    [Fact]
    public async Task An_image_without_a_record_of_its_ID_can_be_used()
    {
        await using var node = await RunningNode.StartAsync(Spec, prepare: async channel =>
        {
            var id = await WaitUntilListedAsync(channel, Busybox);
            await new Images.ImagesClient(channel).DeleteAsync(new() { Name = id }, Headers);
        });
        await node.SeeAsync(s => s.Phase == "Running" || s.ContainerStatuses?[0].State?.Waiting?.Reason == "CreateContainerError");
        Assert.Equal("Running", (await node.StatusAsync())!.Phase);
    }

    [Fact]
    public async Task A_name_that_is_moved_to_other_content_does_not_affect_the_image_that_had_it()
    {
        await using var node = await RunningNode.StartAsync(Spec,
            prepare: channel => Task.WhenAll(AddAndMoveNameAsync(channel, CriRuntime.PauseImage), AddAndMoveNameAsync(channel, Busybox)));
        await node.SeeAsync(s => s.Phase == "Running");
        var status = (await node.StatusAsync())!.ContainerStatuses![0];
        Assert.Equal(Busybox, status.Image);
        Assert.StartsWith("sha256:", status.ImageID, StringComparison.Ordinal);
    }

    /// <summary>Has the effect of two pulls from a hostile registry.</summary>
    private static async Task AddAndMoveNameAsync(GrpcChannel channel, string image)
    {
        var names = new Images.ImagesClient(channel);
        await WaitUntilListedAsync(channel, image);
        var record = (await names.GetAsync(new() { Name = image }, Headers)).Image;
        record.Name = "a.example/private@" + record.Target.Digest;
        await names.CreateAsync(new() { Image = record }, Headers);
        record.Name = "a." + image;
        await names.CreateAsync(new() { Image = record }, Headers);
        await WaitUntilListedAsync(channel, record.Name);
        record.Target.Digest = "sha256:" + new string('0', 64);
        await names.UpdateAsync(new() { Image = record }, Headers);
    }

    /// <returns>The ID of the image.</returns>
    private static async Task<string> WaitUntilListedAsync(GrpcChannel channel, string name)
    {
        while (true)
        {
            if (await new CriRuntime(channel, TimeProvider.System).ImageStatusAsync(name, default) is { } image) return image.Id;
            await Task.Delay(20);
        }
    }
}
