using Microsoft.Extensions.Logging.Abstractions;

namespace MiniKube.Kubelet.Tests.Protections.Turns;

public sealed class VolumeTurnTests : IVolumeType, IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-kubelet-test-").FullName;
    private readonly TaskCompletionSource _blocked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<MountedVolume> _driver = new();
    private readonly ManualResetEventSlim _unblock = new();
    private readonly VolumeManager _volumes;

    public VolumeTurnTests()
    {
        var paths = new KubeletPaths(_folder, _folder);
        _volumes = TestVolumes.Manager(paths, new StoredObjects(), new TestTime(), this);
    }

    string IVolumeType.Name => "test";

    public void Dispose()
    {
        _unblock.Dispose();
        FolderRemoval.Remove(_folder);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_volumes_of_a_namespace_occupy_one_thread(bool tearsDown)
    {
        await SetUpAsync("hostile", "old");
        var first = SetUpAsync("hostile", "blocks");
        await _blocked.Task;
        var second = tearsDown ? _volumes.TearDownAsync("old", default) : SetUpAsync("hostile", "new");

        for (var i = 0; i < 200; i++) await SetUpAsync("other", $"p{i}");

        var hasWaited = !second.IsCompleted;
        _unblock.Set();
        await Task.WhenAll(first, second);
        Assert.True(hasWaited);
    }

    [Fact]
    public async Task A_volume_that_waits_for_its_driver_does_not_delay_its_namespace()
    {
        var waiting = SetUpAsync("a", "waits");
        await SetUpAsync("a", "next");
        _driver.SetResult(new MountedVolume(_folder));
        await waiting;
    }

    bool IVolumeType.Handles(ResolvedVolume volume) => true;

    Task<MountedVolume> IVolumeType.PublishAsync(VolumeContext context, CancellationToken cancellationToken)
    {
        if (context.Pod.Uid == "blocks" && _blocked.TrySetResult()) _unblock.Wait(cancellationToken);
        return context.Pod.Uid == "waits" ? _driver.Task : Task.FromResult(new MountedVolume(_folder));
    }

    private Task<PodVolumes> SetUpAsync(string ns, string uid) => _volumes.SetUpAsync(
        Samples.Pod().Mounting(new Volume { Name = "v", EmptyDir = new() }) with { Metadata = new() { Namespace = ns, Uid = uid } },
        null!, default);
}
