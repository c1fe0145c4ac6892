using MiniKube.ControlPlane.Store.Operations.Recovery;

namespace MiniKube.Store.Tests.Wal;

public sealed class ReadOnlyDiskTests
{
    /// <summary>The halves of a large segment are read at the same time.</summary>
    [Fact]
    public async Task Concurrent_reads_get_the_bytes_at_their_own_offsets()
    {
        const int half = 8192;
        var path = Path.GetTempFileName();
        await File.WriteAllBytesAsync(path, [.. new byte[half], .. Enumerable.Repeat((byte)1, half)]);
        using var file = new ReadOnlyWalDisk(Path.GetTempPath()).Open(Path.GetFileName(path));
        File.Delete(path);

        await Task.WhenAll(Task.Run(() => Read(0)), Task.Run(() => Read(1)));

        void Read(byte part)
        {
            var bytes = new byte[half];
            for (var i = 0; i < 100_000; i++)
            {
                file.Read(part * half, bytes);
                Assert.False(bytes.AsSpan().ContainsAnyExcept(part));
            }
        }
    }
}
