using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>Puts the standard plugins into a node's own <c>/opt/cni/bin</c>. Each is a script that runs the distribution's program: a copy
/// would miss its updates, and an installer could not overwrite a link. What an installer has put there stays.</summary>
internal static class NodeCniPrograms
{
    private const string Header = Packages.DebianPackages.WrapperHeader;
    private const UnixFileMode Executable = (UnixFileMode)0b111_101_101;

    /// <param name="standard">The folder of the distribution's plugins.</param>
    public static void Prepare(string folder, string standard)
    {
        Directory.CreateDirectory(folder);
        // The node's folder covers that one, so a script would run itself.
        if (StateFiles.Resolve(standard) == StateFiles.Resolve(OwnCni.Programs)) OwnCni.CopyMissing(standard, folder);
        else foreach (var name in StateFiles.Names(standard)) Write(Path.Combine(folder, name), Path.Combine(standard, name));
    }

    private static void Write(string file, string program)
    {
        var script = $"{Header}exec '{program.Replace("'", "'\\''", StringComparison.Ordinal)}' \"$@\"\n";
        var present = Path.Exists(file) ? RegularFiles.ReadEnd(file) : "";
        var isOurs = present is "" || present?.StartsWith(Header, StringComparison.Ordinal) == true;
        if (isOurs && present != script) RegularFiles.Replace(file, script, Executable);
    }
}
