namespace MiniKube.Machinery.Portability;

/// <summary>Sets the permissions of files and folders. Windows has no modes, and .NET throws if one is given there: a file inherits the
/// access list of its folder instead, which is private below a user's profile.</summary>
public static class FileModes
{
    /// <summary>0600.</summary>
    public const UnixFileMode PrivateFile = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>0700.</summary>
    public const UnixFileMode PrivateFolder = PrivateFile | UnixFileMode.UserExecute;

    /// <summary>Creates a folder to which only its owner has access. An existing folder keeps its mode.</summary>
    public static void CreatePrivateFolder(string path) =>
        _ = OperatingSystem.IsWindows() ? Directory.CreateDirectory(path) : Directory.CreateDirectory(path, PrivateFolder);

    /// <summary>Whether only its owner has access to a folder. False on Windows.</summary>
    public static bool IsPrivateFolder(string path) => !OperatingSystem.IsWindows() && File.GetUnixFileMode(path) == PrivateFolder;

    /// <summary>Sets the mode that the file gets if it is created; null for the default. Returns the same object.</summary>
    public static FileStreamOptions WithMode(this FileStreamOptions options, UnixFileMode? mode)
    {
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = mode;
        return options;
    }

    /// <summary>Changes the mode of an existing file or folder.</summary>
    public static void Set(string path, UnixFileMode mode)
    {
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(path, mode);
    }
}
