using System.Runtime.CompilerServices;
using MiniKube.ControlPlane.ApiServer.Objects;

namespace MiniKube.ApiServer.Tests.Objects;

public sealed class DeferredJsonTests
{
    [Theory]
    [InlineData(200, DeferredJson.MaxGrownBytes, 1)]
    [InlineData(20_000, 20_000, 1)]
    [InlineData(20_000, DeferredJson.MaxGrownBytes, 2)]
    public void Objects_that_have_grown_share_a_budget(int bytes, int otherBytes, int expectedReads)
    {
        int reads = 0;
        var obj = new StoredObject("x", false, 1, new Dictionary<string, string>(), 100, () => (new byte[bytes], [$"{++reads}"]));
        Assert.Equal(bytes, Length(obj));
        Assert.Equal(otherBytes, new DeferredJson(100, () => (new byte[otherBytes], [])).Length);
        GC.Collect();

        Assert.Equal((bytes, 1), (obj.JsonLength, reads));
        Assert.Equal((bytes, expectedReads), (Length(obj), reads));
    }

    [Fact]
    public async Task A_second_reader_waits_without_blocking_its_thread()
    {
        using var reading = new Barrier(2);
        var json = new DeferredJson(1, () => reading.SignalAndWait(-1) && reading.SignalAndWait(-1) ? (new byte[1], []) : default);
        var first = Task.Run(json.LoadAsync);
        reading.SignalAndWait();

        Task second = json.LoadAsync();
        Assert.False(second.IsCompleted);
        reading.SignalAndWait();
        await Task.WhenAll(first, second);
        Assert.Single(json.Value.Json);
    }

    [Theory]
    [InlineData(DeferredJson.MaxGrownBytes + 1, 10, 1)]
    [InlineData(20_000, DeferredJson.MaxGrownBytes / 2, 2)]
    public void Large_fields_count_toward_the_budget_and_small_ones_are_kept(int bytes, int length, int expectedReads)
    {
        int reads = 0;
        var obj = new StoredObject("x", false, 1, new Dictionary<string, string>(), 100,
            () => (new byte[bytes], [new string((char)++reads, length)]));
        Length(obj);
        GC.Collect();

        Assert.Equal((length, expectedReads), (obj.Fields[0].Length, reads));
    }

    [Fact]
    public void An_object_can_be_read_after_its_first_reader_ran_out_of_memory()
    {
        int reads = 0;
        var json = new DeferredJson(1, () => ++reads == 1 ? throw new InsufficientMemoryException() : (new byte[1], []));

        Assert.Throws<InsufficientMemoryException>(() => json.Value);
        Assert.Single(json.Value.Json);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static int Length(StoredObject obj) => obj.Json.Length;
}
