using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Pki;

namespace MiniKube.Cluster.Tests.Joining;

public sealed class KeptDataTests : IDisposable
{
    private static readonly Progress Silent = new(TextWriter.Null, TimeProvider.System);

    private readonly MachineFolderFixture _machine = new();
    private readonly string _elsewhere = Directory.CreateTempSubdirectory("mk-elsewhere").FullName;
    private readonly string _key;
    private readonly byte[] _box;

    public KeptDataTests()
    {
        MachineFolderFixture.Spec.Save(Paths);
        _key = ClusterKeys.EnsureSealed(Paths);
        _box = File.ReadAllBytes(Paths.PkiFile(ClusterKeys.SealedFile));
        foreach (var file in (string[])["volumes/m1/pvc-1/diary", "backups/a.db", "store-1/member/wal/0.wal"]) Write(file);
        File.WriteAllBytes(Path.Combine(Paths.Backups, "a.db.attachment"), _box);
    }

    private static string[] Kept => ["backups/a.db", "backups/a.db.attachment", "pki/recovery.key", "volumes/m1/pvc-1/diary"];

    private ClusterPaths Paths => _machine.Paths;

    private string[] Files => [.. Directory.GetFiles(Paths.Root, "*", SearchOption.AllDirectories)
        .Select(file => Path.GetRelativePath(Paths.Root, file)).Order(StringComparer.Ordinal)];

    public void Dispose()
    {
        _machine.Dispose();
        Directory.Delete(_elsewhere, recursive: true);
    }

    [Fact]
    public void A_cleared_machine_joins_its_cluster_again_with_volumes_backups_and_recovery_key()
    {
        MachineFolder.Clear(Paths);

        Assert.Equal(Kept, Files);
        MachineFolder.RequireUnused(Paths);
        Assert.Equal("m1", new KeptData(Paths).FormerName);
        new KeptData(Paths).TakeKeys(_box, _key, Silent);
        Assert.Empty(Kept.Except(Files));
    }

    [Fact]
    public void Another_cluster_neither_replaces_the_key_nor_inherits_the_backups()
    {
        using var other = new MachineFolderFixture();
        var key = ClusterKeys.EnsureSealed(other.Paths);
        var box = File.ReadAllBytes(other.Paths.PkiFile(ClusterKeys.SealedFile));
        MachineFolder.Clear(Paths);
        Assert.Throws<ClusterException>(() => new KeptData(Paths).TakeKeys(box, "wrong", Silent));
        Assert.Equal(Kept, Files);

        new KeptData(Paths).TakeKeys(box, key, Silent);

        var former = Assert.Single(Directory.GetFileSystemEntries(Paths.Backups));
        Assert.Equal(["a.db", "a.db.attachment", "recovery.key"], StateFiles.Names(former));
        Assert.Equal((_key, key), (File.ReadAllText($"{former}/recovery.key").Trim(), _machine.Read("recovery.key").Trim()));
    }

    [Theory]
    [InlineData("")]
    [InlineData("/")]
    public void A_link_to_the_disk_of_the_state_folder_stays(string end)
    {
        var linked = new ClusterPaths(Directory.CreateSymbolicLink($"{_elsewhere}/mk", Paths.Root).FullName + end);

        MachineFolder.Clear(linked);
        Assert.True(File.Exists($"{linked.Volumes}/m1/pvc-1/diary"));
        StateFolder.Delete(linked);
        Assert.Empty(Directory.GetFileSystemEntries(linked.Root));
    }

    [Fact]
    public void Links_to_the_disks_of_the_volumes_and_the_store_stay()
    {
        Write("store-1/member.before-recover-1/wal/0.wal");
        Directory.Move(Paths.Store(1), $"{_elsewhere}/store");
        Directory.CreateSymbolicLink(Paths.Store(1), $"{_elsewhere}/store");
        Directory.Move(Paths.Volumes, $"{_elsewhere}/volumes");
        Directory.CreateSymbolicLink(Paths.Volumes, $"{_elsewhere}/volumes");

        Assert.True(MachineFolder.Clear(Paths));
        Assert.Empty(Directory.GetFileSystemEntries(Paths.Store(1)));
        Assert.DoesNotContain(new KeptData(Paths).DescribeDeletable(), line => line.Contains("pvc-1", StringComparison.Ordinal));
        new KeptData(Paths).Delete();
        Assert.True(File.Exists($"{Paths.Volumes}/m1/pvc-1/diary"));
    }

    [Fact]
    public void The_mounts_of_pods_are_found_behind_a_link_and_the_disks_of_the_user_are_left_alone()
    {
        Write("nodes/node-1/kubelet/pods/1/volume-subpaths/0");
        var linked = new ClusterPaths(Directory.CreateSymbolicLink($"{_elsewhere}/mk", Paths.Root).FullName);
        var ofPod = $"{Paths.Node(1)}/kubelet/pods/1/volume-subpaths/0";

        Assert.Equal([ofPod], Leftovers.MountsOfPods(linked,
            [Paths.Root, Paths.Volumes, Paths.Backups, Paths.Store(1), $"{Paths.Volumes}/m1/pvc-1", $"{Paths.Node(1)}/kubelet", ofPod]));
    }

    [Fact]
    public void The_empty_folders_of_an_interrupted_init_do_not_keep_it_from_being_repeated()
    {
        var paths = new ClusterPaths(_elsewhere);
        paths.CreateFolders();
        Directory.CreateDirectory($"{paths.Store(1)}/lost+found");

        Assert.Null(Record.Exception(() => MachineFolder.RequireUnused(paths)));
    }

    [Theory]
    [InlineData(MachineChange.Clear, "mk reset")]
    [InlineData(MachineChange.Recover, "mk store recover --yes")]
    [InlineData(MachineChange.Move, "mk init --address")]
    [InlineData(MachineChange.Restore, "repeat it")]
    public void A_machine_in_the_middle_of_a_change_names_the_way_on(MachineChange change, string advice)
    {
        UnfinishedChange.Begin(Paths, change);
        Assert.Contains(advice, Assert.Throws<ClusterException>(() => UnfinishedChange.RequireNone(Paths)).Message,
            StringComparison.Ordinal);
        MachineFolder.Clear(Paths);
        Assert.Equal(Kept, Files);
    }

    private void Write(string name)
    {
        var file = new FileInfo(Path.Combine(Paths.Root, name));
        file.Directory!.Create();
        File.WriteAllText(file.FullName, name);
    }
}
