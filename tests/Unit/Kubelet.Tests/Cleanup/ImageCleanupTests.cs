using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Kubelet.Cleanup;
using MiniKube.Node.Kubelet.Eviction;

namespace MiniKube.Kubelet.Tests.Cleanup;

/// <summary>Each image takes 3% of the disk.</summary>
public sealed class ImageCleanupTests : IImageService
{
    private readonly TestTime _time = new();
    private readonly List<string> _mounted = [];
    private readonly List<Cri.Image> _images = [];
    private readonly List<string> _warnings = [];
    private int _otherFiles;
    private bool _isUnderPressure;

    private string Left => string.Join(' ', _images.Select(image => image.Id));

    [Theory]
    [InlineData(84, 85, "loaded a b c", 0)]
    [InlineData(85, 85, "loaded c", 0)]
    [InlineData(99, 85, "loaded", 1)]
    [InlineData(100, 100, "loaded a b c", 0)]
    public async Task The_oldest_pulled_images_are_removed_from_the_high_threshold_down_to_the_low_one(
        int used, int high, string left, int warnings)
    {
        var cleanup = await FillAsync(new ImagePolicy { HighPercent = high });
        _time.Advance(120);
        _otherFiles = used - 12;
        for (var round = 0; round < 3; round++) await cleanup.RunOnceAsync(default);
        Assert.Equal((left, warnings), (Left, _warnings.Count));
    }

    [Fact]
    public async Task Disk_pressure_removes_neither_loaded_images_nor_young_ones()
    {
        var cleanup = await FillAsync(new ImagePolicy { MinimumAge = TimeSpan.FromSeconds(90) });
        _isUnderPressure = true;
        await cleanup.RunOnceAsync(default);
        Assert.Equal("loaded c", Left);
    }

    [Fact]
    public async Task An_image_that_a_pod_mounts_as_a_volume_is_in_use()
    {
        _mounted.Add("r.example/a:1");
        var cleanup = await FillAsync(new ImagePolicy { MinimumAge = TimeSpan.Zero });
        _isUnderPressure = true;
        await cleanup.RunOnceAsync(default);
        Assert.Equal("loaded a", Left);
    }

    [Fact]
    public async Task An_old_image_is_removed_from_an_empty_disk()
    {
        var cleanup = await FillAsync(new ImagePolicy { MaximumAge = TimeSpan.FromSeconds(200) });
        _time.Advance(30);
        await cleanup.RunOnceAsync(default);
        Assert.Equal("loaded b c", Left);
    }

    Task<IReadOnlyList<Cri.Image>> IImageService.ListImagesAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<Cri.Image>>([.. Enumerable.Reverse(_images)]);

    Task IImageService.RemoveImageAsync(string image, CancellationToken cancellationToken) =>
        Task.FromResult(_images.RemoveAll(i => i.Id == image));

    Task<Cri.Image?> IImageService.ImageStatusAsync(string image, CancellationToken cancellationToken) =>
        Task.FromResult(_images.Find(i => i.RepoTags.Contains(image)));

    Task<string> IImageService.PullImageAsync(string image, Cri.AuthConfig? auth, Cri.PodSandboxConfig? sandbox,
        CancellationToken cancellationToken) => throw new NotSupportedException();

    /// <summary>Adds a loaded image and three pulled ones, a minute apart.</summary>
    private async Task<ImageCleanup> FillAsync(ImagePolicy policy)
    {
        var collector = new ImageCollector(new FakeRuntime(_time), this, "pause", _time, NullLogger.Instance)
        {
            MinimumAge = policy.MinimumAge,
            MountedImages = () => _mounted,
        };
        foreach (var name in (string[])["loaded", "a", "b", "c"])
        {
            _images.Add(new Cri.Image { Id = name, RepoTags = { $"r.example/{name}:1" } });
            if (name != "loaded") _images[^1].RepoDigests.Add($"r.example/{name}@sha256:0");
            await collector.RunOnceAsync(() => false, default);
            _time.Advance(60);
        }
        return new ImageCleanup(collector, policy, () => new DiskRoom(100 - _otherFiles - (3 * _images.Count), 100, 0, 0),
            () => _isUnderPressure, _warnings.Add);
    }
}
