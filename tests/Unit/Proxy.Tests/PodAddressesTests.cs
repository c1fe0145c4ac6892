using MiniKube.Node.Proxy.Policies;

namespace MiniKube.Proxy.Tests;

public sealed class PodAddressesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-proxy-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(InotifyLimit.Instances)]
    [InlineData(InotifyLimit.Watches)]
    public async Task Watching_fails_while_inotify_is_used_up_and_can_be_tried_again(InotifyLimit limit)
    {
        using var addresses = new PodAddresses(_folder);
        Assert.IsType<IOException>(UsedUpInotify.Run(limit, () => addresses.Watch(() => { })));
        Assert.False(addresses.IsWatching);

        var changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        addresses.Watch(() => changed.TrySetResult());
        await File.WriteAllTextAsync(Path.Combine(_folder, "result"), "{}");

        await changed.Task.WaitAsync(TimeSpan.FromMinutes(1));
        Assert.True(addresses.IsWatching);
    }
}
