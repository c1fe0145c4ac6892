using MiniKube.Machinery.Hosting;

namespace MiniKube.Machinery.Cluster;

/// <summary>The <c>.sh</c> files of this library, which are embedded under their file names.</summary>
internal static class ShellScripts
{
    /// <summary>A script as the argument of <c>sh -c</c>. Comment lines are left out, because <c>ps</c> and errors show the text.</summary>
    public static string Inline(string name) => string.Join('\n',
        Read(name).Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => !line.TrimStart().StartsWith('#')));

    public static string Read(string name) => typeof(ShellScripts).Assembly.ReadText(name);
}
