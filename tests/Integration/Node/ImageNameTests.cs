using Containerd.Images.V1;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Integration.Tests.Node;

public sealed class ImageNameTests
{
    [Fact]
    public async Task A_name_that_is_moved_to_other_content_does_not_affect_the_image_that_had_it()
    {
        await using var node = await RunningNode.StartAsync("  containers: [{name: c, image: 'busybox:1.35', command: [sleep, '600']}]",
            prepare: channel => Task.WhenAll(
                AddAndMoveNameAsync(channel, CriRuntime.PauseImage), AddAndMoveNameAsync(channel, "docker.io/library/busybox:1.35")));
        await node.SeeAsync(s => s.Phase == "Running");
        Assert.StartsWith("sha256:", (await node.StatusAsync())!.ContainerStatuses![0].ImageID, StringComparison.Ordinal);
    }

    /// <summary>Has the effect of two pulls from a hostile registry.</summary>
    private static async Task AddAndMoveNameAsync(GrpcChannel channel, string image)
    {
        var (names, headers) = (new Images.ImagesClient(channel), new Metadata { { "containerd-namespace", "k8s.io" } });
        await WaitUntilListedAsync(image);
        var record = (await names.GetAsync(new() { Name = image }, headers)).Image;
        record.Name = "a." + image;
        await names.CreateAsync(new() { Image = record }, headers);
        await WaitUntilListedAsync(record.Name);
        record.Target.Digest = "sha256:" + new string('0', 64);
        await names.UpdateAsync(new() { Image = record }, headers);

        async Task WaitUntilListedAsync(string name)
        {
            while (await new CriRuntime(channel, TimeProvider.System).ImageStatusAsync(name, default) is null) await Task.Delay(20);
        }
    }
}
