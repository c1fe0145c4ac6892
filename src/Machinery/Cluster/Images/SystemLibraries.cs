using System.Security.Cryptography;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Images;

/// <summary>The libraries of this machine that the .NET runtime loads.</summary>
internal static partial class SystemLibraries
{
    /// <summary>Before 2.34, glibc loads these by name to resolve host names. The loader skips them where they are missing.</summary>
    private const string Resolvers = "libnss_dns.so.2 libnss_files.so.2";

    /// <summary>The soname of the OpenSSL that the runtime has chosen. It loads that by name, so none of its files refers to it.</summary>
    private static string OpenSsl => SafeEvpPKeyHandle.OpenSslVersion >> 28 is >= 3 and var major ? $"libssl.so.{major}" : "libssl.so.1.1";

    /// <summary>Asks the loader, so that each library has the name by which it is loaded, whatever its file is called.</summary>
    /// <param name="programs">Other programs of the image, whose libraries are needed too.</param>
    /// <param name="environment">Further variables for the loader.</param>
    /// <returns>The path of each library in an image, and on this machine.</returns>
    public static async Task<IReadOnlyList<(string InImage, string File)>> FindAsync(string runtime, IEnumerable<string> programs,
        IEnumerable<(string, string)> environment, CancellationToken cancellationToken)
    {
        var listed = await Tool.RunAsync("ldd", [.. Directory.GetFiles(runtime, "lib*.so"), .. programs],
            environment: [("LD_PRELOAD", $"{OpenSsl} {Resolvers}"), .. environment],
            cancellationToken: cancellationToken).ConfigureAwait(false);
        List<string> files =
            [.. Parse(listed.Output).Where(l => !l.StartsWith(runtime, StringComparison.Ordinal)).Distinct().Order(StringComparer.Ordinal)];
        if (!files.Exists(file => IsCalled(file, OpenSsl)))
            throw new ClusterException($"{OpenSsl} not found; install OpenSSL: apt-get install libssl3");
        // An image has no ld.so.cache, so its loader would not search a folder such as /usr/local/lib.
        var folder = Path.GetDirectoryName(files.First(file => IsCalled(file, "libc.so")))!;
        return [.. files.Select(file => (IsCalled(file, "ld-") ? file : Path.Combine(folder, Path.GetFileName(file)), file))];

        static bool IsCalled(string file, string prefix) => Path.GetFileName(file).StartsWith(prefix, StringComparison.Ordinal);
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
