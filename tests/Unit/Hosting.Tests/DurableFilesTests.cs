using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Hosting.Tests;

public sealed class DurableFilesTests
{
    [Fact]
    public void A_failed_sync_is_reported()
    {
        using var file = new FileStream("/dev/null", FileMode.Open, FileAccess.Write, FileShare.ReadWrite); // it cannot be synced
        Assert.StartsWith("fdatasync: ", Assert.Throws<IOException>(() => DurableFiles.Flush(file)).Message, StringComparison.Ordinal);
    }
}
