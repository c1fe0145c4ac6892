using Etcdserverpb;
using Google.Protobuf;

namespace MiniKube.Store.Tests.Services;

public sealed class WatchProgressTests
{
    /// <summary>Otherwise a member that is behind the watcher's previous one would move the watcher's bookmark back.</summary>
    [Fact]
    public async Task A_watch_of_a_future_revision_receives_no_earlier_progress()
    {
        await using var store = await LocalStore.StartAsync(o => o with { WatchProgressNotifyInterval = TimeSpan.FromMilliseconds(50) });
        using var call = new Etcdserverpb.Watch.WatchClient(store.Channel).Watch(deadline: DateTime.UtcNow.AddSeconds(30));
        await OpenAsync(id: 1, start: 100);
        await OpenAsync(id: 2, start: 0);
        for (var notes = 0; notes < 2; notes++)
        {
            Assert.True(await call.ResponseStream.MoveNext(CancellationToken.None));
            Assert.Equal(2, call.ResponseStream.Current.WatchId);
        }

        async Task OpenAsync(long id, long start)
        {
            var request = new WatchCreateRequest
            {
                Key = ByteString.CopyFromUtf8("a"),
                WatchId = id,
                StartRevision = start,
                ProgressNotify = true,
            };
            await call.RequestStream.WriteAsync(new WatchRequest { CreateRequest = request });
            while (await call.ResponseStream.MoveNext(CancellationToken.None) && !call.ResponseStream.Current.Created)
                Assert.NotEqual(1, call.ResponseStream.Current.WatchId);
        }
    }

    [Fact]
    public async Task A_progress_request_is_not_answered_while_a_watch_starts_in_the_future()
    {
        await using var store = await LocalStore.StartAsync();
        using var call = new Etcdserverpb.Watch.WatchClient(store.Channel).Watch();
        WatchRequest[] requests =
        [
            new() { CreateRequest = new WatchCreateRequest { Key = ByteString.CopyFromUtf8("a"), WatchId = 1, StartRevision = 100 } },
            new() { ProgressRequest = new WatchProgressRequest() },
            new() { CancelRequest = new WatchCancelRequest { WatchId = 1 } },
            new() { ProgressRequest = new WatchProgressRequest() },
        ];
        foreach (var request in requests) await call.RequestStream.WriteAsync(request);
        foreach (var expected in ((long, bool)[])[(1, false), (1, true), (-1, false)])
        {
            Assert.True(await call.ResponseStream.MoveNext(CancellationToken.None));
            Assert.Equal(expected, (call.ResponseStream.Current.WatchId, call.ResponseStream.Current.Canceled));
        }
    }
}
