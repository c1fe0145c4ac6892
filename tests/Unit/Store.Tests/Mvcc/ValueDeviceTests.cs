using System.Runtime.InteropServices;
using MiniKube.ControlPlane.Store.Mvcc;

namespace MiniKube.Store.Tests.Mvcc;

/// <summary>Values that cannot be written stay in memory. A folder in the place of a file makes its reads and writes fail.</summary>
public sealed class ValueDeviceTests : IDisposable
{
    private const int Sector = 4096;
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mk-device-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void A_failed_write_does_not_hide_later_values()
    {
        var obstacle = _folder.CreateSubdirectory("0.0");
        using var engine = new ValueEngine(Path.Combine(_folder.FullName, "0"));
        for (byte id = 0; id < 10; id++) engine.Write(id, Value(id, 1000));
        engine.Compact(whole: true);

        obstacle.Delete();
        for (byte id = 10; id < 30; id++) engine.Write(id, Value(id, 1_000_000));
        for (byte id = 0; id < 10; id++) Assert.Equal(Value(id, 1000), engine.Read(id)?.ToByteArray());

        static byte[] Value(byte id, int length) => [.. Enumerable.Repeat(id, length)];
    }

    [Fact]
    public async Task A_failed_write_is_repeated_when_another_one_succeeds()
    {
        var obstacle = _folder.CreateSubdirectory("0.0");
        var buffer = GC.AllocateArray<byte>(Sector, pinned: true);
        buffer.AsSpan().Fill(7);
        var address = Marshal.UnsafeAddrOfPinnedArrayElement(buffer, 0);
        using var device = new ValueDevice(Path.Combine(_folder.FullName, "0"), written: null);
        var failed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        device.WriteAsync(address, 0, 0, Sector, (_, _, _) => failed.SetResult(), this);
        await failed.Task;

        obstacle.Delete();
        device.WriteAsync(address, 1, 0, Sector, (_, _, _) => { }, this);
        device.Drain();
        Assert.Equal(buffer, await File.ReadAllBytesAsync(obstacle.FullName));
    }

    [Theory]
    [InlineData(0, 3, true)]
    [InlineData(1, 1, true)]
    [InlineData(3, 1, false)]
    [InlineData(0, 5, false)]
    public void A_failed_read_succeeds_only_if_all_its_bytes_are_in_memory(uint first, uint count, bool succeeds)
    {
        _folder.CreateSubdirectory("0.0");
        var buffer = GC.AllocateArray<byte>(5 * Sector, pinned: true);
        var address = Marshal.UnsafeAddrOfPinnedArrayElement(buffer, 0);
        using var device = new ValueDevice(Path.Combine(_folder.FullName, "0"), written: null);
        foreach (var (start, sectors) in ((uint, uint)[])[(1, 2), (0, 2), (4, 1)])
            device.WriteAsync(address, 0, start * Sector, sectors * Sector, (_, _, _) => { }, this);
        device.Drain();

        uint? error = null;
        device.ReadAsync(0, first * Sector, address, count * Sector, (code, _, _) => error = code, this);
        Assert.Equal(succeeds, error == 0);
        GC.KeepAlive(buffer);
    }
}
