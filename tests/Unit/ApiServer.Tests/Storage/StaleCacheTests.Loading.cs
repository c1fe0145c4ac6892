using Etcdserverpb;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Mvccpb;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed partial class StaleCacheTests
{
    [Fact]
    public async Task Only_the_last_change_of_an_object_is_kept_while_its_cache_is_loaded()
    {
        Event Put(string name, long revision) => Change(Event.Types.EventType.Put, name, revision, """{"metadata":{}}""");
        _app.Services.GetRequiredService<SilentStore>().OnRead = _ => Cache.Receive([Put("a", 7), Put("b", 8), Put("a", 9), Put("c", 10)]);

        Cache.Invalidate(2);
        await Cache.EnsureLoadedAsync(default);

        Assert.Equal("default/a@9 default/b@8 default/c@10 default/cached@2", string.Join(' ', Cache.Snapshot().Items.Range()));
        Assert.Equal(9, Cache.BackfillEnd);
    }

    [Fact]
    public async Task A_cache_is_loaded_although_the_store_is_compacted_between_its_pages()
    {
        long revision = (await CreateAsync("second")).Metadata.Revision;
        Event deletion = Change(Event.Types.EventType.Delete, "cached", revision + 1, "");
        var store = _app.Services.GetRequiredService<SilentStore>();
        store.OnRead = request =>
        {
            request.Limit = 1;
            if (request.Revision == 0) return;
            var delete = new RequestOp { RequestDeleteRange = new() { Key = deletion.Kv.Key } };
            store.Write(new() { Compare = { new Compare { Key = deletion.Kv.Key, ModRevision = 2 } }, Success = { delete } });
            _app.Services.GetRequiredService<SilentWatch>().Responses.Writer.TryWrite(new WatchResponse { Events = { deletion } });
            throw new RpcException(new Status(StatusCode.OutOfRange, "etcdserver: mvcc: required revision has been compacted"));
        };

        Cache.Invalidate(revision);
        await Cache.EnsureLoadedAsync(default);

        Assert.Equal(["second"], Cache.Snapshot().Items.Range().Select(o => o.Name));
        Assert.Equal(revision + 1, Cache.BackfillEnd);
    }
}
