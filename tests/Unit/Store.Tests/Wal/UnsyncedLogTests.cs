using MiniKube.ControlPlane.Store.Wal;

namespace MiniKube.Store.Tests.Wal;

public sealed class UnsyncedLogTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mk-unsynced-");

    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>Old frames behind the end of the log would be taken for damage.</summary>
    [Fact]
    public void A_reused_segment_contains_only_zeros()
    {
        var disk = new PosixWalDisk(_folder.FullName, syncs: false);
        using (var used = disk.Create("a", 8192)) used.Write(5000, [1, 2, 3]);

        using var reused = disk.Create("a", 8192);

        var bytes = new byte[reused.Length];
        reused.Read(0, bytes);
        Assert.Equal(new byte[8192], bytes);
    }
}
