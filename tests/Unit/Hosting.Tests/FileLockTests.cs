using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Hosting.Tests;

public sealed class FileLockTests
{
    [Fact]
    public void A_lock_excludes_other_holders_but_not_readers()
    {
        var path = Path.GetTempFileName();
        using (FileLock.TryTake(path))
        {
            Assert.Null(FileLock.TryTake(path));
            Assert.Empty(File.ReadAllText(path));
        }

        using var again = FileLock.TryTake(path);
        File.Delete(path);
        Assert.NotNull(again);
    }
}
