using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Store;

/// <summary>Keeps a second process out of a data folder, where it would overwrite the files of the running member.</summary>
internal static class DataFolderLock
{
    /// <summary>The error code EWOULDBLOCK, which means that another process holds the lock.</summary>
    private const int Locked = 11;

    /// <summary>Creates the folder if necessary. Disposing the result releases the lock, as does the end of the process.</summary>
    /// <exception cref="ConfigurationException">Another process has the lock.</exception>
    public static IDisposable Take(string folder)
    {
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        try
        {
            return new FileStream(Path.Combine(folder, "lock"), new FileStreamOptions
            {
                Mode = FileMode.OpenOrCreate,
                Access = FileAccess.ReadWrite,
                Share = FileShare.None,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite, // whoever can read it can take the lock
            });
        }
        catch (IOException e) when (e.HResult == Locked)
        {
            throw new ConfigurationException($"data-dir \"{folder}\" is in use by another process");
        }
    }
}
