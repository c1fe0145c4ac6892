using System.Collections;
using static MiniKube.Testing.Host.Sandbox.SandboxPaths;

namespace MiniKube.Testing.Host.Sandbox;

/// <summary>For a system without namespaces: becomes a program that cannot delete, rename or write files below some paths of the
/// machine. <c>DeletionGuard</c> of the library starts it.</summary>
internal static class GuardCommand
{
    /// <summary>Marks the variables of the program, which must not affect the runtime of this process.</summary>
    private const string Prefix = "MK_PROGRAM_";

    /// <param name="own">The pod's folder, which is not guarded.</param>
    /// <param name="words">The guarded paths, <c>--</c>, and the command.</param>
    /// <returns>The exit code, or null if there is no command or the system is not Linux.</returns>
    public static int? Run(string own, string[] words)
    {
        var end = Array.IndexOf(words, "--");
        if (!OperatingSystem.IsLinux() || end < 0 || end == words.Length - 1) return null;
        var variables = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().Select(pair => $"{pair.Key}={pair.Value}")
            .Where(variable => variable.StartsWith(Prefix, StringComparison.Ordinal)).Select(variable => variable[Prefix.Length..]);
        try
        {
            // As with namespaces, the program can change the files of its working folder, unless that is the volume itself.
            var (guarded, working) = (Array.ConvertAll(words[..end], SandboxCalls.Resolve), Environment.CurrentDirectory);
            SandboxCalls.ChangeOnlyBelow(Beside("/", guarded).Append(own), guarded.Any(path => IsInside(path, working)) ? null : working);
            SandboxCalls.Become(words[(end + 1)..], [.. variables]);
        }
        catch (IOException e)
        {
            Console.Error.WriteLine(e.Message);
        }

        return 126;
    }

    /// <summary>The largest folders that have no guarded path. Landlock can allow a folder only with all that is in it.</summary>
    private static IEnumerable<string> Beside(string folder, string[] guarded) => guarded.Contains(folder) ? []
        : !guarded.Any(path => IsBelow(path, folder)) ? [folder]
        : Entries(folder).Where(entry => new DirectoryInfo(entry) is { Exists: true, LinkTarget: null })
            .SelectMany(entry => Beside(entry, guarded));
}
