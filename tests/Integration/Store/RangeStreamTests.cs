using Etcdserverpb;
using Grpc.Core;

namespace MiniKube.Integration.Tests.Store;

/// <summary>RangeStream of etcd 3.7, with which kube-apiserver fills its caches.</summary>
public sealed class RangeStreamTests(OurStore store) : StoreSuite(store), IClassFixture<OurStore>
{
    private const int Keys = 12;
    private const int ValueBytes = 400_000;

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(7)]
    [InlineData(Keys)]
    [InlineData(Keys + 1)]
    public async Task Small_chunks_add_up_to_the_answer_of_Range(int limit)
    {
        await FillAsync();
        var request = All();
        request.Limit = limit;

        var chunks = await StreamAsync(request);

        var merged = new RangeResponse();
        chunks.ForEach(merged.MergeFrom);
        var count = limit is > 0 and < Keys ? limit : Keys;
        Assert.Equal(Enumerable.Range(0, count).Select(i => $"{i:00}"), merged.Kvs.Select(kv => Name(kv.Key)));
        Assert.Equal((Keys, count < Keys), (merged.Count, merged.More));
        Assert.All(chunks, chunk => Assert.InRange(chunk.CalculateSize(), 1, 4 * ValueBytes));
        Assert.Same(chunks[^1], Assert.Single(chunks, chunk => chunk.Header is not null));
    }

    [Fact]
    public async Task Writes_during_the_stream_do_not_show()
    {
        var revision = await FillAsync();
        using var call = Kv.RangeStream(All());
        Assert.True(await call.ResponseStream.MoveNext());

        await PutAsync("99", "late");

        var rest = await call.ResponseStream.ReadAllAsync().Select(message => message.RangeResponse).ToListAsync();
        Assert.Equal((Keys, revision), (rest[^1].Count, rest[^1].Header.Revision));
    }

    [Fact]
    public async Task A_count_and_an_empty_range_are_one_message()
    {
        Assert.Equal(0, Assert.Single(await StreamAsync(All())).Count);
        await FillAsync();
        var request = All();
        request.CountOnly = true;

        Assert.Equal(Keys, Assert.Single(await StreamAsync(request)).Count);
    }

    [Theory]
    [InlineData(RangeRequest.Types.SortOrder.Descend, 0, "RangeStream does not support custom sort orders")]
    [InlineData(RangeRequest.Types.SortOrder.None, 5, "RangeStream does not support revision filters")]
    public async Task Sorting_and_filters_are_refused(RangeRequest.Types.SortOrder order, long minRevision, string message)
    {
        var request = All();
        request.SortOrder = order;
        request.MinModRevision = minRevision;

        var error = await Assert.ThrowsAsync<RpcException>(() => StreamAsync(request));

        Assert.Equal((StatusCode.Unimplemented, message), (error.StatusCode, error.Status.Detail));
    }

    /// <returns>The revision of the last write.</returns>
    private async Task<long> FillAsync()
    {
        long revision = 0;
        for (var i = 0; i < Keys; i++)
        {
            revision = await PutAsync($"{i:00}", new string('v', ValueBytes));
        }

        return revision;
    }

    private async Task<List<RangeResponse>> StreamAsync(RangeRequest request)
    {
        using var call = Kv.RangeStream(request);
        return await call.ResponseStream.ReadAllAsync().Select(message => message.RangeResponse).ToListAsync();
    }
}
