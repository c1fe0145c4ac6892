using Google.Protobuf;
using MiniKube.ControlPlane.Store.Mvcc;

namespace MiniKube.Store.Tests.Mvcc;

/// <summary>The same tests for every value tier.</summary>
public abstract class ValueTierTests
{
    private protected abstract IValueTier Create();

    [Fact]
    public void Values_can_be_read_until_they_are_removed()
    {
        using var tier = Create();
        for (var i = 0; i < 5000; i++) tier.Write(i, Value(i, 100));
        for (var i = 0; i < 5000; i += 3) tier.Remove(i, 100);
        for (var i = 0; i < 5000; i++) Assert.Equal(i % 3 == 0 ? null : Value(i, 100), tier.Read(i));
    }

    [Fact]
    public void Values_that_exceed_the_memory_can_be_read()
    {
        using var tier = Create();
        for (var i = 0; i < 900; i++) tier.Write(i, Value(i, 100_000));
        for (var i = 0; i < 900; i += 7) Assert.Equal(Value(i, 100_000), tier.Read(i));
    }

    [Fact]
    public void The_largest_value_can_be_stored()
    {
        using var tier = Create();
        int[] lengths = [2_000_000, ValueEngine.LargestInPage, ValueEngine.LargestInPage + 1, 20_000_000];
        foreach (var length in lengths) tier.Write(length, Value(1, length));
        foreach (var length in lengths) Assert.Equal(Value(1, length), tier.Read(length));
        foreach (var length in lengths) tier.Remove(length, length);
        foreach (var length in lengths) Assert.Null(tier.Read(length));
    }

    [Fact]
    public void Reads_and_writes_are_concurrent()
    {
        using var tier = Create();
        var written = -1;
        var readers = Enumerable.Range(0, 2).Select(r => Task.Run(() =>
        {
            var random = new Random(r);
            for (int last; (last = Volatile.Read(ref written)) < 2_999;)
            {
                if (last < 0) continue;
                var id = random.Next(last + 1);
                Assert.Equal(Value(id, 2000), tier.Read(id));
            }
        })).ToArray();
        for (var i = 0; i < 3_000; i++)
        {
            tier.Write(i, Value(i, 2000));
            Volatile.Write(ref written, i);
        }

        Task.WaitAll(readers);
    }

    [Fact]
    public void A_cleared_tier_is_empty_and_usable()
    {
        using var tier = Create();
        tier.Write(1, Value(1, 10));
        tier.Clear();
        tier.ForgetCleared();
        Assert.Null(tier.Read(1));
        tier.Write(1, Value(2, 10));
        Assert.Equal(Value(2, 10), tier.Read(1));
    }

    [Fact]
    public void The_space_of_removed_values_is_freed()
    {
        using var tier = Create();
        for (var i = 0; i < 3000; i++)
        {
            tier.Write(i, Value(i, 100_000));
            if (i >= 100) tier.Remove(i - 100, 100_000);
        }

        for (var i = 2950; i < 3000; i++) Assert.Equal(Value(i, 100_000), tier.Read(i));
        Assert.True(SpinWait.SpinUntil(() => tier.AllocatedBytes < 250_000_000, TimeSpan.FromMinutes(5)), $"{tier.AllocatedBytes}");
    }

    private static ByteString Value(int seed, int length)
    {
        var bytes = new byte[length];
        bytes.AsSpan().Fill((byte)seed);
        BitConverter.TryWriteBytes(bytes, seed);
        return UnsafeByteOperations.UnsafeWrap(bytes);
    }
}

public sealed class MemoryValueTierTests : ValueTierTests
{
    private protected override IValueTier Create() => new MemoryValueTier();
}

public sealed class FasterValueTierTests : ValueTierTests, IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-tier-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Defragmentation_frees_even_a_little_unused_space()
    {
        using var tier = Create();
        for (var i = 0; i < 600; i++) tier.Write(i, Bytes(i));
        for (var i = 0; i < 600; i++)
        {
            if (i % 60 != 0) tier.Remove(i, 100_000);
        }

        Assert.True(SpinWait.SpinUntil(() => OnDisk() > 40_000_000, TimeSpan.FromMinutes(5)), $"{OnDisk()} before");
        await tier.FreeSpaceAsync();
        Assert.True(SpinWait.SpinUntil(() => OnDisk() <= 1_000_000 + (2 << 24), TimeSpan.FromMinutes(5)), $"{OnDisk()} after");
        for (var i = 0; i < 600; i++) Assert.Equal(i % 60 == 0 ? Bytes(i) : null, tier.Read(i));
        for (var i = 600; i < 700; i++) tier.Write(i, Bytes(i));
        for (var i = 600; i < 700; i++) Assert.Equal(Bytes(i), tier.Read(i));
    }

    [Fact]
    public async Task Defragmentation_does_not_rewrite_values_because_they_leave_pages_half_empty()
    {
        var pages = 0;
        using (var tier = new FasterValueTier(_folder, written: _ => pages++))
        {
            for (var i = 0; i < 40; i++) tier.Write(i, new byte[1_100_000]);
            await tier.FreeSpaceAsync();
        }

        Assert.InRange(pages, 1, 40);
    }

    [Fact]
    public void Files_of_a_previous_run_are_reused_or_deleted()
    {
        using (var before = Create())
        {
            for (var i = 0; i < 900; i++) before.Write(i, Bytes(i + 1));
        }

        foreach (var stray in new[] { "stray", "0.found0", "0.found1" })
            File.WriteAllBytes(Path.Combine(_folder, "values", stray), new byte[100]);
        using var tier = new FasterValueTier(Path.Combine(_folder, "values"), compactAt: 100 << 20);
        Assert.True(OnDisk() > 40_000_000, $"{OnDisk()} found");
        for (var i = 0; i < 300; i++) Assert.Null(tier.Read(i));
        for (var i = 0; i < 300; i++) tier.Write(i, Bytes(i));
        tier.DeleteUnusedFiles();
        Assert.True(SpinWait.SpinUntil(() => OnDisk() <= 30_000_000 + (1 << 24), TimeSpan.FromMinutes(5)), $"{OnDisk()} after");
        for (var i = 0; i < 300; i++) Assert.Equal(Bytes(i), tier.Read(i));
    }

    [Fact]
    public void Clearing_repeatedly_does_not_fill_the_disk()
    {
        using var tier = Create();
        for (var round = 0; round < 4; round++)
        {
            for (var i = 0; i < 300; i++) tier.Write(i, Bytes(i));
            tier.Clear();
        }

        Assert.Single(Directory.GetFiles(Path.Combine(_folder, "values")).Select(f => Path.GetFileName(f).Split('.')[0]).Distinct());
    }

    [Fact]
    public async Task Cleared_values_are_deleted_without_disturbing_readers()
    {
        using var tier = Create();
        for (var i = 0; i < 150; i++) tier.Write(i, Bytes(i));
        var isDone = false;
        var reader = Task.Run(() =>
        {
            for (var i = 0; !Volatile.Read(ref isDone); i++) Assert.Equal(100_000, tier.Read(i % 150)?.Length);
        });
        for (var round = 0; round < 3; round++)
        {
            tier.Clear();
            for (var i = 0; i < 150; i++) tier.Write(i, Bytes(i));
            tier.ForgetCleared();
        }

        Volatile.Write(ref isDone, true);
        await reader;
        Assert.Empty(Directory.GetFiles(Path.Combine(_folder, "values"), "2.*"));
    }

    [Fact]
    public async Task Cleared_values_are_deleted_after_a_running_compaction()
    {
        using var tier = Create();
        for (var i = 0; i < 600; i++) tier.Write(i, Bytes(i));
        for (var i = 0; i < 600; i += 2) tier.Remove(i, 100_000);
        var compacting = tier.FreeSpaceAsync();
        SpinWait.SpinUntil(() => compacting.IsCompleted || tier.AllocatedBytes > 64_000_000);
        tier.Clear();
        tier.ForgetCleared();

        await compacting;
        await tier.FreeSpaceAsync();
        Assert.Equal(0, OnDisk());
    }

    [Fact]
    public void The_longest_files_of_a_previous_run_are_reused_first()
    {
        var folder = Directory.CreateDirectory(Path.Combine(_folder, "values")).FullName;
        for (var i = 0; i < 10; i++) File.WriteAllBytes(Path.Combine(folder, $"0.{i}"), new byte[i * 7 % 10]);
        using var tier = Create();
        Assert.Equal(
            [9, 8, 7, 6, 5, 4, 3, 2, 1, 0], Enumerable.Range(0, 10).Select(i => new FileInfo(Path.Combine(folder, $"0.{i}")).Length));
    }

    private long OnDisk() => new DirectoryInfo(_folder).EnumerateFiles("*", SearchOption.AllDirectories).Sum(LengthOf);

    /// <summary>Files may be deleted while they are counted.</summary>
    private static long LengthOf(FileInfo file)
    {
        try
        {
            return file.Length;
        }
        catch (FileNotFoundException)
        {
            return 0;
        }
    }

    private static ByteString Bytes(int seed) => ByteString.CopyFrom([.. Enumerable.Repeat((byte)seed, 100_000)]);

    [Fact]
    public async Task Many_values_are_removed_while_others_are_written()
    {
        const int Many = FasterValueTier.ManyValues;
        using var tier = new FasterValueTier(Path.Combine(_folder, "many"), compactAt: 0);
        var value = ByteString.CopyFrom(new byte[1000]);
        List<(long, int)> removed = [.. Enumerable.Range(1, Many).Select(id => ((long)id, value.Length))];
        for (var id = 1; id <= Many + 1; id++) tier.Write(id, value);

        tier.RemoveAll(removed);
        removed.Clear();
        for (var id = Many + 2; id <= Many + 3000; id++) tier.Write(id, value);
        await tier.FreeSpaceAsync();

        Assert.All(Enumerable.Range(1, Many + 3000), id => Assert.True(tier.Read(id) == (id > Many ? value : null)));
    }

    private protected override IValueTier Create() => new FasterValueTier(Path.Combine(_folder, "values"), compactAt: 100 << 20);
}
