using MiniKube.ControlPlane.Store.Mvcc;

namespace MiniKube.Store.Tests.Mvcc;

public sealed class ValueEngineTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mk-values-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void A_compaction_does_not_hold_all_large_values_in_memory()
    {
        using var engine = new ValueEngine(Path.Combine(_folder.FullName, "0"));
        for (byte id = 0; id < 100; id++) engine.Write(id, Value(id));
        for (byte id = 0; id < 96; id++) engine.Delete(id);
        for (byte id = 100; id < 112; id++) engine.Write(id, Value(id));

        long before = GC.GetAllocatedBytesForCurrentThread();
        engine.Compact(whole: false);

        // Most of this is pages of the scan, which are garbage at once. With a copy of every value it would be 178 MiB.
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 150 << 20);
        for (byte id = 96; id < 112; id++) Assert.True(engine.Read(id)!.Span.SequenceEqual(Value(id)));

        static byte[] Value(byte id) => [.. Enumerable.Repeat(id, 1_000_000)];
    }

    [Fact]
    public void A_compaction_needs_no_room_for_a_second_copy_of_all_values()
    {
        var mostFiles = 0;
        using (var engine = new ValueEngine(Path.Combine(_folder.FullName, "0"), _ => mostFiles = Math.Max(mostFiles, Files())))
        {
            var value = new byte[1_000_000];
            for (var id = 0; id < 160; id++) engine.Write(id, value);
            engine.Compact(whole: true);
            for (var id = 0; id < 160; id++) Assert.Equal(value.Length, engine.Read(id)?.Length);
        }

        // The values fill ten files.
        Assert.InRange(mostFiles, 10, 16);

        int Files() => Directory.GetFiles(_folder.FullName).Length;
    }
}
