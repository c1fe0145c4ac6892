using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Portability;

namespace MiniKube.ControlPlane.Store;

/// <summary>Keeps a second process out of a data folder, where it would overwrite the files of the running member.</summary>
internal static class DataFolderLock
{
    /// <summary>Creates the folder if necessary. Disposing the result releases the lock, as does the end of the process.</summary>
    /// <exception cref="ConfigurationException">Another process has the lock.</exception>
    public static IDisposable Take(string folder)
    {
        FileModes.CreatePrivateFolder(folder);
        return FileLock.TryTake(Path.Combine(folder, "lock"))
            ?? throw new ConfigurationException($"data-dir \"{folder}\" is in use by another process");
    }
}
