using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Containers;

public sealed class LogRotationTests
{
    [Fact]
    public async Task A_log_is_rotated_and_only_the_newest_files_are_kept()
    {
        await using var world = new WorkerWorld();
        var (rotation, log) = await StartAsync(world);
        foreach (var text in new[] { "first round", "second round", "third round", "short" })
        {
            await File.AppendAllTextAsync(log, text);
            world.Time.Advance(1);
            await rotation.RunOnceAsync(default);
        }

        var files = Directory.GetFiles(Path.GetDirectoryName(log)!).Order(StringComparer.Ordinal).ToArray();
        Assert.Equal(3, files.Length);
        Assert.Equal("short", await File.ReadAllTextAsync(log));
        Assert.EndsWith(".gz", files[1], StringComparison.Ordinal);
        Assert.Equal("third round", await File.ReadAllTextAsync(files[2]));

        await File.WriteAllTextAsync(Path.ChangeExtension(log, "other"), "");
        LogRotation.Delete(log);
        Assert.Equal([Path.ChangeExtension(log, "other")], Directory.GetFiles(Path.GetDirectoryName(log)!));
    }

    [Fact]
    public async Task A_log_that_has_been_deleted_is_opened_again()
    {
        await using var world = new WorkerWorld();
        var (rotation, log) = await StartAsync(world);
        await rotation.RunOnceAsync(default);
        Assert.True(File.Exists(log));
    }

    [Theory]
    [InlineData("..")]
    [InlineData("../..")]
    [InlineData("../../..")]
    public async Task A_log_whose_folder_has_been_deleted_is_opened_again(string folder)
    {
        await using var world = new WorkerWorld();
        var (rotation, log) = await StartAsync(world);
        Directory.Delete(Path.GetFullPath(folder, log), recursive: true);
        await rotation.RunOnceAsync(default);
        Assert.True(File.Exists(log));
    }

    [Fact]
    public async Task No_log_folder_is_created_behind_a_link()
    {
        await using var world = new WorkerWorld();
        var (rotation, log) = await StartAsync(world);
        var (ofPod, elsewhere) = (Path.GetFullPath("../..", log), Directory.CreateDirectory(Path.GetFullPath("../../../../other", log)));
        Directory.Delete(ofPod, recursive: true);
        Directory.CreateSymbolicLink(ofPod, elsewhere.FullName);
        await Assert.ThrowsAsync<IOException>(() => rotation.RunOnceAsync(default));
        Assert.Empty(elsewhere.GetFileSystemInfos());
    }

    private static async Task<(LogRotation Rotation, string Log)> StartAsync(WorkerWorld world)
    {
        world.Start(Pod(Container("main")));
        await world.SeeAsync(s => s.Phase == "Running");
        var log = Path.Combine(world.Runtime.LastSandbox!.LogDirectory, world.Runtime.LastContainer!.LogPath);
        return (new LogRotation(world.Runtime, maxBytes: 10, maxFiles: 3, world.Time), log);
    }
}
