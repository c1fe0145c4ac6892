using MiniKube.Node.Kubelet.Recovery;

namespace MiniKube.Kubelet.Tests.Recovery;

public sealed class ContainerdFolderTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("mk-kubelet-test-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task Snapshots_may_be_removed_while_their_replaced_files_are_removed()
    {
        var folder = new ContainerdFolder(Path.Combine(_root, "overlayfs"));
        for (var round = 0; round < 10; round++)
        {
            var snapshots = Enumerable.Range(0, 100).Select(number => $"{folder.Snapshots}/{round}{number:00}").ToList();
            snapshots.ForEach(snapshot => Directory.CreateDirectory($"{snapshot}/fs.replaced-1"));

            // containerd renames a snapshot before it deletes the files.
            var removal = Task.Run(() => snapshots.ForEach(snapshot => Directory.Move(snapshot, $"{_root}/{Path.GetFileName(snapshot)}")));
            folder.RemoveReplaced();
            await removal;
        }
    }

    [Fact]
    public void A_new_containerd_has_no_folders()
    {
        var folder = new ContainerdFolder(Path.Combine(_root, "overlayfs"));

        folder.RemoveReplaced();

        Assert.Empty(folder.Downloads());
        Assert.Empty(folder.BlobDigests());
    }
}
