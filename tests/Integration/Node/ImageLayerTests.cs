using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Types.Image;

namespace MiniKube.Integration.Tests.Node;

public sealed class ImageLayerTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => VolumeFolders.Remove(_folder);

    [Fact]
    public void An_image_with_as_many_layers_as_Docker_allows_can_be_mounted()
    {
        var layers = Enumerable.Range(0, 127).Select(n => Directory.CreateDirectory(Path.Combine(_folder, $"{n:d60}")).FullName).ToArray();
        File.WriteAllText(Path.Combine(layers[^1], "file"), "lowest");
        var target = Directory.CreateDirectory(Path.Combine(_folder, "image")).FullName;
        ContainerdSnapshots.MountLayers("overlay", target, ["lowerdir=" + string.Join(':', layers)]);
        Assert.Equal("lowest", File.ReadAllText(Path.Combine(target, "file")));
    }

    [Fact]
    public async Task An_image_of_one_layer_cannot_be_made_writable()
    {
        var layer = Directory.CreateDirectory(Path.Combine(_folder, "layer")).FullName;
        var target = Directory.CreateDirectory(Path.Combine(_folder, "image")).FullName;
        await File.WriteAllTextAsync(Path.Combine(layer, "file"), "shared");
        ContainerdSnapshots.MountLayers(layer, target, ["ro", "rbind"]);
        await Tool.RunAsync("sh", ["-c", $"mount -o remount,bind,rw {target}; echo changed >{target}/file"]);
        Assert.Equal("shared", await File.ReadAllTextAsync(Path.Combine(target, "file")));
    }
}
