using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace MiniKube.Machinery.Hosting.Files;

/// <summary>Starts programs. <see cref="Process.Start(ProcessStartInfo)"/> looks for a bare name in the current folder before the
/// <c>PATH</c>, so it would run a file that another user has put there.</summary>
public static partial class Programs
{
    private const int NoSuchFile = 2;
    private const int MayExecute = 1;

    /// <summary>Starts a program. A file name without a slash is replaced by its location on the <c>PATH</c> of this process.</summary>
    /// <exception cref="Win32Exception">The program was not found, or could not be started.</exception>
    public static Process Start(ProcessStartInfo start)
    {
        if (!start.FileName.Contains('/'))
        {
            start.FileName = Find(start.FileName)
                ?? throw new Win32Exception(NoSuchFile, $"\"{start.FileName}\": executable file not found in $PATH");
        }

        return Process.Start(start)!;
    }

    /// <summary>The location of a program on the <c>PATH</c> of this process; null if it is not there.</summary>
    public static string? Find(string name) => Find(name, Environment.GetEnvironmentVariable("PATH") ?? "");

    /// <param name="path">Folders separated by colons. Relative ones are ignored.</param>
    internal static string? Find(string name, string path) => path.Split(':')
        .Where(folder => folder.StartsWith('/'))
        .Select(folder => Path.Combine(folder, name))
        .FirstOrDefault(file => File.Exists(file) && Access(file, MayExecute) == 0);

    [LibraryImport("libc", EntryPoint = "access", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Access(string path, int mode);
}
