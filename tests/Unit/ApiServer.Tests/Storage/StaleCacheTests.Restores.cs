using Etcdserverpb;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed partial class StaleCacheTests
{
    [Fact]
    public async Task A_store_that_went_back_confirms_nothing_and_ends_the_server()
    {
        await AdvanceFeedAsync(3);

        await Assert.ThrowsAsync<StatusException>(() => _storage.Reader.FreshSnapshotAsync(StoredObjects.ConfigMaps, default).AsTask());
        await CreateAsync("new"); // uses revision 3 again
        await Assert.ThrowsAsync<StatusException>(() => _storage.Reader.FreshSnapshotAsync(StoredObjects.ConfigMaps, default).AsTask());

        var ended = await Assert.ThrowsAsync<LoopException>(() => _storage.Caches.RunAsync(_end.Token));
        Assert.Contains("the store went back from revision 3 to 2", ended.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_answer_that_the_feed_has_overtaken_still_confirms_the_cache()
    {
        _app.Services.GetRequiredService<SilentStore>().OnRead = _ => AdvanceFeedAsync(3).GetAwaiter().GetResult();

        Assert.Null(await _storage.Caches.CatchUpAsync(Cache, default));
    }

    private async Task AdvanceFeedAsync(long revision)
    {
        var progress = new WatchResponse { Header = new ResponseHeader { Revision = revision } };
        await _app.Services.GetRequiredService<SilentWatch>().Responses.Writer.WriteAsync(progress);
        await _storage.Caches.Feed.WaitForAsync(revision, Timeout.InfiniteTimeSpan, default);
    }
}
