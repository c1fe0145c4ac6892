using System.Text.RegularExpressions;
using MiniKube.Machinery.Cluster.Protections;

namespace MiniKube.Machinery.Cluster.Planning;

/// <summary>A containerd shim for an additional runtime, such as gVisor's <c>containerd-shim-runsc-v1</c>.</summary>
/// <param name="Name">The <c>handler</c> of a RuntimeClass.</param>
public sealed partial record RuntimeShim(string Name, string Version, string File)
{
    /// <summary>The first shim of each name. Those for crun and runc are left out, because they would replace the guarded ones.</summary>
    /// <param name="path">Folders separated by colons. Relative and unreadable ones are ignored.</param>
    public static IReadOnlyList<RuntimeShim> Find(string path) =>
    [
        .. path.Split(':').Where(folder => folder.StartsWith('/') && Directory.Exists(folder))
            .SelectMany(folder => Directory.EnumerateFiles(folder, "containerd-shim-*", new EnumerationOptions()).OrderDescending())
            .Select(file => Pattern().Match(file)).Where(match => match.Success)
            .Select(match => new RuntimeShim(match.Groups[1].Value, match.Groups[2].Value, match.Value))
            .Where(shim => shim.Name is not (RuntimeNames.Crun or RuntimeNames.Runc))
            .DistinctBy(shim => shim.Name).OrderBy(shim => shim.Name, StringComparer.Ordinal),
    ];

    /// <summary>Excludes paths with characters that would have to be escaped in TOML.</summary>
    [GeneratedRegex("""^[^"\\\p{Cc}]*/containerd-shim-([a-z0-9-]+)-(v[0-9]+)\z""")]
    private static partial Regex Pattern();
}
