using System.Text;

namespace MiniKube.Testing.Local;

/// <summary>Finds a program as a shell does.</summary>
internal static class ProgramFile
{
    private const int MaxFirstLine = 256;
    private const UnixFileMode Executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>Returns the full path of the program.</summary>
    /// <exception cref="TestClusterException">The program, its interpreter or its folder is missing, or it is not executable.</exception>
    public static string Find(LocalProgram program)
    {
        var path = Locate(program);
        if (HasWindowsLineEndings(path)) throw new TestClusterException($"The script {path} has Windows line endings. Convert them to LF.");
        var line = OperatingSystem.IsWindows() ? "" : InterpreterLine(path);
        if (line.Split(' ', '\t')[0] is not ['/', ..] interpreter || File.Exists(interpreter)) return path;
        throw new TestClusterException($"The script {path} needs {interpreter}, which does not exist. Correct its first line.");
    }

    /// <summary>Whether it is a script that cannot run because its lines end with CRLF. Some interpreters tolerate that after a flag.
    /// </summary>
    public static bool HasWindowsLineEndings(string path) => !OperatingSystem.IsWindows() && InterpreterLine(path) is [.., '\r'] line
        && line.Split(' ', '\t') is [_] or [[.., 's', 'h'], ..] or [[.., 'e', 'n', 'v'], _];

    /// <summary>The interpreter of a script, and the program that it looks for if it is <c>env</c>.</summary>
    /// <param name="folders">The value of <c>PATH</c>.</param>
    public static IEnumerable<string> Interpreters(string path, string? folders) => InterpreterLine(path).Split(' ', '\t')
        .Where(word => word is [not '-', ..]).Take(2).Select(word => InPath(word, folders)).OfType<string>();

    /// <summary>What follows <c>#!</c>, or empty.</summary>
    private static string InterpreterLine(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            var start = new byte[MaxFirstLine];
            var lines = Encoding.UTF8.GetString(start, 0, file.Read(start)).Split('\n');
            return lines is [['#', '!', .. var line], _, ..] ? line.TrimStart() : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return ""; // a program need not be readable
        }
    }

    private static string Locate(LocalProgram program)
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
