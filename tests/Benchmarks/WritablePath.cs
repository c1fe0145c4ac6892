namespace MiniKube.Benchmarks;

/// <summary>Checks the places that a benchmark will write to, without changing a file.</summary>
internal static class WritablePath
{
    /// <exception cref="OptionException">The file cannot be written.</exception>
    public static void RequireFile(string flag, string path)
    {
        if (Directory.Exists(path)) throw new OptionException(flag, $"\"{path}\" is a folder, not a file");
        Try(flag, $"cannot write \"{path}\"", () => Probe(path));
    }

    /// <summary>Creates the folder if it is missing.</summary>
    /// <exception cref="OptionException">No file can be created in it.</exception>
    public static void RequireFolder(string flag, string path)
    {
        if (File.Exists(path)) throw new OptionException(flag, $"\"{path}\" is a file, not a folder");
        Try(flag, $"cannot write to \"{path}\"",
            () => Probe(Path.Combine(Directory.CreateDirectory(path).FullName, Path.GetRandomFileName())));
    }

    private static void Probe(string path)
    {
        var (mode, options) = File.Exists(path) ? (FileMode.Open, FileOptions.None) : (FileMode.CreateNew, FileOptions.DeleteOnClose);
        File.OpenHandle(path, mode, FileAccess.Write, FileShare.ReadWrite, options).Dispose();
    }

    private static void Try(string flag, string problem, Action action)
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new OptionException(flag, $"{problem}: {e.Message}", e);
        }
    }
}
