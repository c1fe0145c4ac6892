using System.Runtime.CompilerServices;
using MiniKube.ControlPlane.ApiServer.Storage;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed class DeferredJsonTests
{
    [Theory]
    [InlineData(200, true, 1)]
    [InlineData(20_000, false, 1)]
    [InlineData(20_000, true, 3)]
    public void The_window_does_not_keep_the_JSON_of_a_replaced_object_that_has_grown(int bytes, bool isReplaced, int expectedReads)
    {
        int reads = 0;
        var obj = new StoredObject("x", false, 1, new Dictionary<string, string>(), 100, () => (new byte[bytes], [$"{++reads}"]));
        Assert.Equal(bytes, Length(obj));

        if (isReplaced)
            new EventWindow().Add(new CachedEvent(ChangeType.Deleted, ObjectCodec.AtRevision(obj, 2), obj));
        for (int i = 0; i < 2; i++)
        {
            GC.Collect();
            Assert.Equal(bytes, Length(obj));
        }

        Assert.Equal(expectedReads, reads);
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
