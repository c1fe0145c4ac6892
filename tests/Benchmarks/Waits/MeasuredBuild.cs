using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Benchmarks.Waits;

/// <summary>A build of our programs, which is one column of the table.</summary>
/// <param name="Package">The .deb or the folder that the machines of a lab install.</param>
/// <param name="Mk">The path of its <c>mk</c> on this machine.</param>
internal sealed record MeasuredBuild(string Title, string Package, string Mk)
{
    /// <param name="entry">An entry of <c>--builds</c>.</param>
    /// <param name="folder">Where a .deb is unpacked.</param>
    /// <exception cref="OptionException">The entry names no build.</exception>
    public static async Task<MeasuredBuild> OpenAsync(string entry, string folder)
    {
        var words = entry.Split('=', 2);
        var package = Path.GetFullPath(words[^1]);
        var programs = package;
        if (File.Exists(package))
        {
            (await Tool.RunAsync("dpkg-deb", ["--extract", package, folder])).Require();
            programs = $"{folder}/usr/lib/minikube-mk/lib";
        }

        var mk = $"{programs}/mk";
        var form = ProgramForm.Of(mk, "builds");
        var title = words.Length == 2 ? words[0] : Path.GetFileName(package.TrimEnd('/'));
        Console.WriteLine($"{title,-10}{await ProgramVersion.OfAsync("builds", mk)}, {form} ({package})");
        return new MeasuredBuild(title, package, mk);
    }
}
