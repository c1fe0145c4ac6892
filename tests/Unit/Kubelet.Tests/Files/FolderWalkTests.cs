using MiniKube.Node.Kubelet.Volumes.Types.Local;

namespace MiniKube.Kubelet.Tests.Files;

public sealed class FolderWalkTests : IDisposable
{
    // In memory, because 100,000 folders would take 400 MB of a disk.
    private readonly DirectoryInfo _folder = Directory.CreateDirectory($"/dev/shm/mk-kubelet-test-{Guid.NewGuid()}");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(256)]
    [InlineData(100_000)]
    public void A_large_folder_that_is_moved_ahead_of_the_walk_is_visited_once(int subfolders)
    {
        for (var i = 0; i < 10; i++) _folder.CreateSubdirectory($"{i}");
        var places = _folder.GetDirectories();
        var moved = places[0].CreateSubdirectory("moved");
        for (var i = 0; i < subfolders; i++) moved.CreateSubdirectory($"{i}");
        File.WriteAllBytes(Path.Combine(moved.FullName, "file"), []);
        using var root = Inode.At(_folder.FullName);
        var visits = 0;

        Assert.True(FolderWalk.TryVisit(root, maxDepth: 10, inode =>
        {
            if (inode.Kind == InodeKind.File && ++visits < places.Length) moved.MoveTo(Path.Combine(places[visits].FullName, "moved"));
        }, CancellationToken.None));

        Assert.Equal(1, visits);
    }

    [Fact]
    public async Task The_group_of_a_volume_is_not_changed_for_a_pod_that_must_end()
    {
        var pod = Samples.Pod().With(s => s with { SecurityContext = new PodSecurityContext { FsGroup = 4321 } });
        var volume = new PersistentVolume { Spec = new PersistentVolumeSpec { Local = new LocalVolumeSource { Path = _folder.FullName } } };
        var context = new VolumeContext(pod, new ResolvedVolume(new Volume { Name = "v" }, volume),
            new PodFacts([], [], new Dictionary<string, Quantity>()));

        await Assert.ThrowsAsync<OperationCanceledException>(
            () => new LocalType(_ => false).PublishAsync(context, new CancellationToken(canceled: true)));

        using var root = Inode.At(_folder.FullName);
        Assert.NotEqual(4321, root.Group);
    }
}
