using Microsoft.Extensions.Logging.Abstractions;

namespace MiniKube.Kubelet.Tests;

/// <summary>Pods choose the paths that the node's mount table lists for their subPaths.</summary>
public sealed class SubPathTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    private SubPathMonitor Monitor => field ??= new(new KubeletPaths(_folder, _folder), TimeProvider.System, NullLogger.Instance);

    public void Dispose() => VolumeFolders.Remove(_folder);

    [Fact]
    public void The_root_of_a_mount_can_have_any_length_and_carriage_returns()
    {
        File.WriteAllText($"{_folder}/table", $"1 0 8:0 /a\rb /k/x\\040y rw\n2 0 8:0 {new string('a', 100_000)} /z rw\n");

        Assert.Equal([new("/k/x y", 4, "8:0"), new MountEntry("/z", 100_000, "8:0")], MountTable.Read($"{_folder}/table"));
    }

    [Fact]
    public void Links_cannot_make_a_subPath_longer_than_a_path()
    {
        var deep = string.Join('/', Enumerable.Repeat(new string('a', 250), 10));
        File.CreateSymbolicLink($"{_folder}/link", deep);
        using var mounts = Monitor.Begin("uid", "c");

        var refused = Assert.Throws<ContainerConfigException>(
            () => mounts.Mount(new VolumeMount { Name = "v" }, new MountedVolume(_folder), $"link/{deep}"));

        Assert.Contains("too long", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_runtime_cannot_recreate_a_detached_subPath_on_the_disk_of_the_node()
    {
        using (var mounts = Monitor.Begin("uid", "c"))
        {
            var target = mounts.Mount(new VolumeMount { Name = "v" }, new MountedVolume(_folder), "data");

            Monitor.Detach(Path.GetDirectoryName(target)!);
            Monitor.Detach(Path.GetDirectoryName(target)!);

            Assert.Throws<IOException>(() => Directory.CreateDirectory(target));
        }
        Assert.DoesNotContain(MountTable.Read(), m => m.Point.StartsWith(_folder, StringComparison.Ordinal));
    }

    [Fact]
    public void Only_the_subPaths_of_a_container_that_exceeds_the_limit_are_removed()
    {
        var paths = new KubeletPaths("/k", "/logs");
        var (large, small) = (paths.SubPaths("a", "c"), paths.SubPaths("b", "c"));
        string[] points = [$"{large}/0", $"{small}/0", $"{large}/1", "/k/pods/b/volumes/x/0", "/k/pods/b/volumes/x/1", "/", "/"];
        var monitor = new SubPathMonitor(paths, TimeProvider.System, NullLogger.Instance);

        Assert.Equal([large], monitor.Oversized(points.Select(p => new MountEntry(p, 600_000, "8:0"))));
    }
}
