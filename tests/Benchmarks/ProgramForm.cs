using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Benchmarks;

/// <summary>Tells the two forms of our programs apart: an ordinary one has its assembly beside it, and a native one has none.</summary>
internal static class ProgramForm
{
    public const string Ordinary = "ordinary form", Native = "native form";
    public const string BundleHelp = "The folder of our programs, in the ordinary or the native form.";

    /// <summary>The folder that <c>./mk</c> builds.</summary>
    public static string DefaultBundle { get; } = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "..", "..", "..", "bundle"));

    /// <param name="program">A path, or a name on the PATH.</param>
    /// <exception cref="OptionException">There is no such program.</exception>
    public static string Of(string program, string flag = "bundle")
    {
        var path = program.Contains('/') ? Path.GetFullPath(program) : Programs.Find(program);
        if (!File.Exists(path)) throw new OptionException(flag, $"\"{program}\" was not found");
        return File.Exists($"{File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path}.dll") ? Ordinary : Native;
    }

    /// <summary>Prints a line with the form and the path.</summary>
    public static void Print(string program, string flag = "bundle") => Console.WriteLine($"{"ours",-10}{Of(program, flag)} ({program})");
}
