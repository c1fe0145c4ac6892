namespace MiniKube.Testing.Local;

/// <summary>Finds a program as a shell does.</summary>
internal static class ProgramFile
{
    private const UnixFileMode Executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>Returns the full path of the program.</summary>
    /// <exception cref="TestClusterException">The program or its working folder is missing, or the file is not executable.</exception>
    public static string Find(LocalProgram program)
    {
        var (name, folder) = (program.Program, WorkingFolder(program));
        if (!Directory.Exists(folder)) throw new TestClusterException($"The working folder {folder} does not exist.");
        var path = Path.GetFullPath(name, folder);
        if (Path.GetFileName(name) == name)
            return InPath(name, program.Environment.GetValueOrDefault("PATH")) ?? throw new TestClusterException(
                $"The program {name} was not found in PATH.{(File.Exists(path) ? $" For the file in this folder, write ./{name}" : "")}");
        return Runnable(path) ?? throw new TestClusterException(
            $"The program {path} {(Directory.Exists(path) ? "is a folder" : File.Exists(path) ? "is not executable" : "does not exist")}.");
    }

    public static string WorkingFolder(LocalProgram program) =>
        Path.GetFullPath(program.WorkingDirectory is { Length: > 0 } folder ? folder : ".");

    public static string? InPath(string name, string? folders = null) => (folders ?? Environment.GetEnvironmentVariable("PATH") ?? "")
        .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
        .Select(folder => Runnable(Path.GetFullPath(Path.Combine(folder, name)))).FirstOrDefault(path => path is not null);

    /// <summary>The path, on Windows with its extension, or null if it is not that of a program.</summary>
    public static string? Runnable(string path)
    {
        if (OperatingSystem.IsWindows()) return Array.Find([$"{path}.exe", $"{path}.cmd", $"{path}.bat", path], File.Exists);
        try
        {
            return File.Exists(path) && (File.GetUnixFileMode(path) & Executable) != 0 ? path : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null; // a broken link
        }
    }
}
