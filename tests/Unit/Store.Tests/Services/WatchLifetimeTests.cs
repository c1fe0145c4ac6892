using Etcdserverpb;
using Google.Protobuf;
using MiniKube.Store.Tests.Consensus;

namespace MiniKube.Store.Tests.Services;

public sealed class WatchLifetimeTests
{
    [Fact]
    public async Task A_watch_outlasts_the_last_request_and_ends_with_the_call()
    {
        await using var store = await LocalStore.StartAsync();
        var key = ByteString.CopyFromUtf8("a");
        using (var call = new Etcdserverpb.Watch.WatchClient(store.Channel).Watch())
        {
            await call.RequestStream.WriteAsync(new WatchRequest { CreateRequest = new WatchCreateRequest { Key = key } });
            await call.RequestStream.CompleteAsync();
            Assert.True(await call.ResponseStream.MoveNext(CancellationToken.None));
            await new KV.KVClient(store.Channel).PutAsync(new PutRequest { Key = key });
            Assert.True(await call.ResponseStream.MoveNext(CancellationToken.None));
            Assert.Single(call.ResponseStream.Current.Events);
            Assert.Equal(1, store.Watches.WatcherCount);
        }

        await TestCluster.EventuallyAsync(() => store.Watches.WatcherCount == 0);
    }
}
