using System.Text.RegularExpressions;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Addons;

/// <summary>The libraries of this machine that the .NET runtime loads.</summary>
internal static partial class SystemLibraries
{
    /// <summary>The runtime loads OpenSSL by name, so no file of it says that it is needed.</summary>
    private const string OpenSsl = "libssl.so.*";

    /// <returns>Paths, ordered by name.</returns>
    public static async Task<IReadOnlyList<string>> FindAsync(string runtime, CancellationToken cancellationToken)
    {
        var first = await NeededByAsync(Directory.GetFiles(runtime, "lib*.so"), cancellationToken).ConfigureAwait(false);
        var folder = Path.GetDirectoryName(first.First(l => Path.GetFileName(l).StartsWith("libc.so", StringComparison.Ordinal)))!;
        var openSsl = Directory.GetFiles(folder, OpenSsl).Order(StringComparer.Ordinal).LastOrDefault()
            ?? throw new ClusterException($"OpenSSL not found in {folder}; install it: apt-get install libssl3");
        return
        [
            .. first.Append(openSsl).Concat(await NeededByAsync([openSsl], cancellationToken).ConfigureAwait(false))
                .Where(l => !l.StartsWith(runtime, StringComparison.Ordinal)).Distinct().Order(StringComparer.Ordinal),
        ];
    }

    /// <summary>The libraries and the loader of programs; none for a static one.</summary>
    internal static async Task<IReadOnlyList<string>> NeededByAsync(IEnumerable<string> files, CancellationToken cancellationToken) =>
        Parse((await Tool.RunAsync("ldd", files, cancellationToken: cancellationToken).ConfigureAwait(false)).Output);

    /// <param name="output">Of ldd: a line <c>NAME => PATH (ADDRESS)</c> for each library, and <c>PATH (ADDRESS)</c> for the
    /// loader. Where that is a link, its line is <c>PATH => TARGET (ADDRESS)</c>.</param>
    internal static IReadOnlyList<string> Parse(string output) => [.. Library().Matches(output).Select(m => m.Groups[1].Value)];

    [GeneratedRegex(@"^\s+(?:[^/\s]\S* => )?(/\S+)(?: => \S+)? \(0x", RegexOptions.Multiline)]
    private static partial Regex Library();
}
