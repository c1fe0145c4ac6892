using System.Text;

namespace MiniKube.Kubelet.Tests.Volumes;

public sealed class VolumeTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-kubelet-test-").FullName;
    private readonly TestTime _time = new();

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Files_appear_through_links_and_change_all_at_once()
    {
        var writer = new AtomicWriter(_time);
        writer.Write(_folder, Files(("a", "1"), ("sub/b", "2")), null);
        Assert.Equal(("1", "2"), (Read("a"), Read("sub/b")));
        Assert.Equal("..data/a", new FileInfo(Path.Combine(_folder, "a")).LinkTarget);
        var before = DataTarget();
        writer.Write(_folder, Files(("a", "1"), ("sub/b", "2")), null);
        Assert.Equal(before, DataTarget());
        _time.Advance(1);
        writer.Write(_folder, Files(("a", "9")), null);
        Assert.Equal("9", Read("a"));
        Assert.False(Path.Exists(Path.Combine(_folder, "sub")));
        Assert.False(Directory.Exists(Path.Combine(_folder, before!)));
    }

    [Fact]
    public void A_write_that_was_interrupted_before_the_links_is_finished()
    {
        var writer = new AtomicWriter(_time);
        writer.Write(_folder, Files(("a", "1")), null);
        File.Delete(Path.Combine(_folder, "a"));
        var old = Directory.CreateDirectory(Path.Combine(_folder, "..old")).FullName;
        writer.Write(_folder, Files(("a", "1")), null);
        Assert.Equal("1", Read("a"));
        Assert.False(Directory.Exists(old));
    }

    [Fact]
    public async Task A_volume_whose_first_write_was_interrupted_is_not_mounted_empty()
    {
        await using var world = new WorkerWorld { ObjectsAway = true };
        var services = world.Services();
        var pod = Samples.Pod().Mounting(new Volume { Name = "v", ConfigMap = new() { Name = "cfg" } });
        Directory.CreateDirectory(services.Paths.Volume(pod.Uid, "kubernetes.io/configmap", "v"));
        await Assert.ThrowsAsync<VolumeException>(() => services.Volumes.SetUpAsync(pod, services.Node.Facts(pod, []), default));
    }

    [Fact]
    public void An_update_keeps_the_mount_points_of_nested_volumes()
    {
        var writer = new AtomicWriter(_time);
        writer.Write(_folder, Files(("a", "1")), null);
        Directory.CreateDirectory(Path.Combine(_folder, "certs"));
        File.WriteAllText(Path.Combine(_folder, "x.conf"), "");
        writer.Write(_folder, Files(("x.conf", "hidden"), ("b", "2")), null);
        Assert.Equal("2", Read("b"));
        Assert.True(Directory.Exists(Path.Combine(_folder, "certs")) && File.Exists(Path.Combine(_folder, "x.conf")));
    }

    [Fact]
    public async Task A_volume_that_no_container_uses_needs_no_source()
    {
        await using var world = new WorkerWorld();
        world.Start(Samples.Pod().With(s => s with { Volumes = [new() { Name = "tls", Secret = new() { SecretName = "absent" } }] }));
        await world.SeeAsync(s => s.Phase == "Running");
    }

    [Fact]
    public void Modes_are_set()
    {
        new AtomicWriter(_time).Write(_folder, new Dictionary<string, VolumeFile> { ["k"] = VolumeFile.Text("x", 0b100_000_000) }, null);
        Assert.Equal(UnixFileMode.UserRead, File.GetUnixFileMode(Path.Combine(_folder, "k")));
    }

    [Theory]
    [InlineData("../x")]
    [InlineData("/x")]
    [InlineData("..x")]
    [InlineData("")]
    public void Paths_that_leave_the_volume_are_refused(string path) => Assert.Throws<VolumeException>(() => VolumeFiles.CleanPath(path));

    /// <summary>Otherwise the content would never look like what is wanted, and would be written again at every sync.</summary>
    [Fact]
    public void Two_spellings_of_a_path_are_one_file()
    {
        var writer = new AtomicWriter(_time);
        var files = Files(("x//y", "old"), ("./x/y", "new"));
        writer.Write(_folder, files, null);
        Assert.Equal("new", Read("x/y"));
        var before = DataTarget();
        writer.Write(_folder, files, null);
        Assert.Equal(before, DataTarget());
    }

    [Fact]
    public void Keys_can_be_chosen_and_must_exist_unless_optional()
    {
        var map = new ConfigMap
        {
            Data = new Dictionary<string, string> { ["a"] = "1", ["b"] = "2" },
            BinaryData = new Dictionary<string, byte[]> { ["c"] = [7] },
        };
        Assert.Equal(["a", "b", "c"], VolumeFiles.From(map, null, null, false).Keys.Order());
        var chosen = VolumeFiles.From(map, [new KeyToPath { Key = "a", Path = "x/y", Mode = 256 }], 420, false);
        Assert.Equal(("x/y", 256), (chosen.Single().Key, chosen.Single().Value.Mode));
        Assert.Throws<VolumeException>(() => VolumeFiles.From(map, [new KeyToPath { Key = "z", Path = "z" }], null, false));
        Assert.Empty(VolumeFiles.From(map, [new KeyToPath { Key = "z", Path = "z" }], null, optional: true));
    }

    [Theory]
    [InlineData("Directory", "nope", "nope\" does not exist")]
    [InlineData("File", "", "is not a file, it's a Directory")]
    [InlineData("Socket", "", "is not a socket file, it's a Directory")]
    public void Host_paths_are_checked(string type, string name, string problem)
    {
        var error = Assert.Throws<VolumeException>(() => HostPathType.Check(Path.Combine(_folder, name), type));
        Assert.StartsWith("hostPath type check failed", error.Message, StringComparison.Ordinal);
        Assert.EndsWith(problem, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Host_paths_are_made_where_the_type_says_so()
    {
        Assert.True(Directory.Exists(HostPathType.Check(Path.Combine(_folder, "d"), "DirectoryOrCreate")));
        Assert.True(File.Exists(HostPathType.Check(Path.Combine(_folder, "f"), "FileOrCreate")));
    }

    [Fact]
    public void The_last_environment_can_be_read_back_and_is_private()
    {
        var paths = new KubeletPaths(_folder, Path.Combine(_folder, "logs"));
        var checkpoint = new EnvironmentCheckpoint(paths);
        Assert.Null(checkpoint.Load("u", "c"));
        checkpoint.Save("u", "c", [KeyValuePair.Create("A", "1\n2")]);
        Assert.Equal([KeyValuePair.Create("A", "1\n2")], checkpoint.Load("u", "c")!);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(paths.Environment("u", "c")));

        KeyValuePair<string, string>[] half = [new("A", new string('x', EnvironmentCheckpoint.MaxBytes / 2))];
        checkpoint.Save("u", "other", half);
        checkpoint.Save("u", "c", half);
        Assert.Null(checkpoint.Load("u", "c"));
    }

    private string? DataTarget() => new FileInfo(Path.Combine(_folder, "..data")).LinkTarget;

    private string Read(string path) => File.ReadAllText(Path.Combine(_folder, path));

    private static Dictionary<string, VolumeFile> Files(params (string Path, string Text)[] files) =>
        files.ToDictionary(f => f.Path, f => new VolumeFile(Encoding.UTF8.GetBytes(f.Text), VolumeFiles.DefaultMode));
}
