using MiniKube.Machinery.Cluster;

namespace MiniKube.Testing.Host.Envtest;

/// <summary><c>envtest DIR</c> writes an <see cref="AssetsFolder"/>. Standard output has only the line for the shell.</summary>
internal static class EnvtestCommand
{
    private const string Name = "mk-testing-host";
    private const string Usage = "Usage: mk-testing-host envtest DIR [--print env|path]";

    public static int Run(string[] args) => args switch
    {
        ["--help" or "-h"] => Report(Console.Out, Usage, 0),
        [[not '-', ..] folder] => Write(folder, "env"),
        [[not '-', ..] folder, "--print" or "-p", ("env" or "path") and var format] => Write(folder, format),
        _ => Report(Console.Error, Usage, 1),
    };

    private static int Write(string folder, string format)
    {
        if (OperatingSystem.IsWindows()) return Report(Console.Error, "error: a folder for envtest needs Linux or macOS", 1);
        try
        {
            folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder));
            if (new AssetsFolder(folder, OwnCommand()).Write(Environment.GetEnvironmentVariable("PATH") ?? "") is { } note)
                Console.Error.WriteLine(note);
            return Report(Console.Out, format == "path" ? folder : $"export KUBEBUILDER_ASSETS={Installation.Quote(folder)}", 0);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ClusterException)
        {
            return Report(Console.Error, $"error: {e.Message}", 1);
        }
    }

    /// <summary>The native executable is the host only under that name. The portable host is an assembly for <c>dotnet</c>.</summary>
    private static string[] OwnCommand() => Path.GetFileName(Environment.ProcessPath) is Name ? [Environment.ProcessPath!]
        : ProgramForm.Current.DotnetRoot is null ? [ProgramForm.Current.Sibling(Name)]
        : [Environment.ProcessPath!, ProgramForm.Current.Sibling($"{Name}.dll")];

    private static int Report(TextWriter output, string line, int exitCode)
    {
        output.WriteLine(line);
        return exitCode;
    }
}
