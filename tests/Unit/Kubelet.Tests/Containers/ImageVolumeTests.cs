using System.Diagnostics.CodeAnalysis;
using MiniKube.Node.Kubelet.Images;

namespace MiniKube.Kubelet.Tests.Containers;

/// <summary>The instruction <c>VOLUME</c> of an image.</summary>
[SuppressMessage("Design", "CA1001", Justification = "xunit calls DisposeAsync.")]
public sealed class ImageVolumeTests : IAsyncLifetime
{
    private const string Files = """
        mkdir -p data/sub run var etc; echo seed >data/file; chmod 751 data; touch etc/file
        ln -s /run var/run; ln -s ../../../../etc out; ln -s loop loop; ln -s /data/sub deep; ln -s /etc/passwd data/link
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-kubelet-test-").FullName;
    private readonly WorkerWorld _world = new();

    private KubeletPaths Paths => new(_folder, _folder + "/logs");

    public async ValueTask InitializeAsync() => await Task.FromResult(_world.ImageFiles.Script = Files);

    public async ValueTask DisposeAsync()
    {
        await _world.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData("/var/lib/docker data/ /data/sub", "", "", "/data /var/lib/docker")]
    [InlineData("/out /var/run /run", "", "", "/etc /run")]
    [InlineData("/ /sys/fs/cgroup /dev/shm /proc /loop /etc/file /etc/file/x /a\0b", "", "", "")]
    [InlineData("/data /data/sub /deep", "/data/", "", "")]
    [InlineData("/run/app", "/var/run", "", "")]
    [InlineData("/data", "/data/sub", "", "/data")]
    [InlineData("/data", "/deep", "", "warning")]
    [InlineData("/data /run /etc /new", "/data/sub /var/run/secrets", "runc", "/new warning")]
    [InlineData("/data /new", "", "runsc", "/new warning")]
    public async Task A_volume_is_mounted_where_it_hides_nothing(string volumes, string mounts, string handler, string expected)
    {
        var created = await CreateAsync(volumes, mounts, handler);

        var warnings = _world.Events.Where(e => e.StartsWith("Warning ImageVolumeIgnored", StringComparison.Ordinal));
        Assert.Equal(expected, string.Join(' ', created.Select(mount => mount.ContainerPath).Concat(warnings.Select(_ => "warning"))));
    }

    [Fact]
    public async Task Each_instance_gets_a_new_copy_in_the_folder_that_is_measured()
    {
        var first = Assert.Single(await CreateAsync("/data /data/new")).HostPath;
        await File.WriteAllTextAsync(first + "/file", "changed");

        var second = Assert.Single(await CreateAsync("/data /data/new")).HostPath;

        Assert.StartsWith(Paths.Container(Samples.Pod().Uid, "main") + "/", second, StringComparison.Ordinal);
        Assert.Equal("seed\n", await File.ReadAllTextAsync(second + "/file"));
        Assert.Equal((UnixFileMode)0b111_101_001, File.GetUnixFileMode(second));
        Assert.Equal("/etc/passwd", new FileInfo(second + "/link").LinkTarget);
        Assert.True(Directory.Exists(second + "/new"));
        Assert.Equal("mount release mount release", string.Join(' ', _world.ImageFiles.Calls));
    }

    [Fact]
    public async Task A_copy_that_would_get_the_pod_evicted_is_not_made()
    {
        _world.ImageFiles.Script = "mkdir data; head -c 100000 /dev/urandom >data/file";
        var limits = new Dictionary<string, Quantity> { ["ephemeral-storage"] = Amount.FromUnits(110_000) };

        Assert.Empty(await CreateAsync("/data", resources: new() { Limits = limits }));
        Assert.Equal("Warning ImageVolumeIgnored: The image's VOLUME /data stays in the container's root file system: its files exceed "
            + "a tenth of the container's limit for ephemeral-storage", Assert.Single(_world.Events));
    }

    private Task<IReadOnlyList<Cri.Mount>> CreateAsync(string volumes, string mounts = "", string handler = "",
        ResourceRequirements? resources = null)
    {
        var context = new StartContext(Samples.Pod(), "s", new(), [], null!)
        {
            Runtime = PodRuntimeState.Empty with { Sandboxes = [new SandboxRecord { Id = "s", Handler = handler }] },
        };
        return new ImageVolumes((_, _) => Task.FromResult(new ImageConfig(volumes.Split(' '), "/data")), _world.ImageFiles, Paths, _world)
            .CreateAsync(context, new Container { Name = "main", Resources = resources }, "sha256:1",
                [.. mounts.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(p => new Cri.Mount { ContainerPath = p })], default);
    }
}
