using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Portability;

namespace MiniKube.Testing.Host.Serving;

/// <summary>A private temporary folder that is deleted when the host ends. That of a host that was killed is deleted by the next one.
/// </summary>
internal sealed class HostFolder : IDisposable
{
    private const string Prefix = "mk-testing-", LockName = "host.lock";

    /// <summary>A younger folder may belong to a host that is about to lock it.</summary>
    private static readonly TimeSpan MinAbandonedAge = TimeSpan.FromSeconds(10);

    private readonly IDisposable _lock;

    private HostFolder(string path, IDisposable taken) => (Path, _lock) = (path, taken);

    public string Path { get; }

    public static HostFolder Create(string parent)
    {
        foreach (var other in Directory.EnumerateDirectories(parent, Prefix + "*")) DeleteIfAbandoned(other);
        var path = System.IO.Path.GetFullPath(System.IO.Path.Combine(parent, $"{Prefix}{Guid.NewGuid():N}"[..(Prefix.Length + 12)]));
        FileModes.CreatePrivateFolder(path);
        return new HostFolder(path, FileLock.TryTake(LockOf(path)) ?? throw new IOException($"{path} is in use"));
    }

    public void Dispose()
    {
        _lock.Dispose();
        IgnoringErrors(() => DeleteLockLast(Path));
    }

    /// <summary>Ignores errors: Windows keeps a file that is open, and the next host tries again.</summary>
    public static void Delete(string folder) => IgnoringErrors(() => Directory.Delete(folder, recursive: true));

    private static string LockOf(string folder) => System.IO.Path.Combine(folder, LockName);

    private static void DeleteIfAbandoned(string folder) => IgnoringErrors(() =>
    {
        var file = new FileInfo(LockOf(folder));
        if (!file.Exists || DateTime.UtcNow - file.LastWriteTimeUtc < MinAbandonedAge) return;
        if (FileLock.TryTake(file.FullName) is not { } taken) return;
        taken.Dispose();
        HandshakeKeys.DeleteListedIn(folder);
        DeleteLockLast(folder);
    });

    /// <summary>If the folder of a cluster cannot be deleted, the lock file stays, so that the next host tries again.</summary>
    private static void DeleteLockLast(string folder)
    {
        foreach (var cluster in Directory.GetDirectories(folder)) Directory.Delete(cluster, recursive: true);
        Directory.Delete(folder, recursive: true);
    }

    private static void IgnoringErrors(Action action)
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It belongs to another user, or another host is deleting it.
        }
    }
}
