using MiniKube.Cluster.Tests.Joining;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cluster.Tests;

public sealed class SharedFolderTests : IDisposable
{
    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-shared-").FullName);

    public void Dispose()
    {
        if (Directory.Exists(_paths.Root)) Directory.Delete(_paths.Root, recursive: true);
    }

    [Theory]
    [InlineData("photos/1.jpg")]
    [InlineData(".profile")]
    [InlineData("backups/mail.tar")]
    [InlineData("systemd/shop.service")]
    [InlineData("traces/monday.json")]
    public void A_wipe_keeps_the_files_of_a_folder_that_was_in_use(string earlier)
    {
        Write(earlier);
        CreateCluster();
        Write("later.txt");

        StateFolder.Delete(_paths);
        Assert.Equal(new[] { earlier, "later.txt" }.Order(StringComparer.Ordinal), Files());
    }

    [Theory]
    [InlineData("backups/mail.tar")]
    [InlineData("systemd/shop.service")]
    public void So_does_a_wipe_after_a_reset_and_that_of_the_next_cluster(string earlier)
    {
        Write(earlier);
        CreateCluster();
        Write("volumes/m1/pvc-1/diary");
        MachineFolder.Clear(_paths);
        CreateCluster();
        MachineFolder.Clear(_paths);

        new KeptData(_paths).Delete();
        Assert.DoesNotContain("volumes/m1/pvc-1/diary", Files());
        Assert.Contains(earlier, Files());
    }

    [Fact]
    public void A_folder_that_had_only_kept_data_is_deleted_as_a_whole()
    {
        Write("volumes/m1/pvc-1/diary");
        Write("backups/a.db");
        CreateCluster();
        Write("later.txt");

        StateFolder.Delete(_paths);
        Assert.False(Directory.Exists(_paths.Root));
    }

    private IEnumerable<string> Files() => Directory.GetFiles(_paths.Root, "*", SearchOption.AllDirectories)
        .Select(file => Path.GetRelativePath(_paths.Root, file)).Where(name => name != "shared-folder").Order(StringComparer.Ordinal);

    private void CreateCluster()
    {
        MachineFolder.Create(TestKinds.Cluster(MachineFolderFixture.Spec, _paths, TimeProvider.System));
        foreach (var name in (string[])["store-1/member/wal/0.wal", "store-1.disk", "logs/store.log", "cluster.json.17.tmp"]) Write(name);
    }

    private void Write(string name)
    {
        var file = new FileInfo(Path.Combine(_paths.Root, name));
        file.Directory!.Create();
        File.WriteAllText(file.FullName, name);
    }
}
