using System.Diagnostics;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Benchmarks.Store;

/// <summary>Asks an etcd program for its version.</summary>
internal static class EtcdVersion
{
    private const string Prefix = "etcd Version:";
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <exception cref="IOException">The program does not answer as etcd does.</exception>
    public static async Task<string> ReadAsync(string program)
    {
        using var process = Programs.Start(new ProcessStartInfo(program, ["--version"]) { RedirectStandardOutput = true });
        using var late = new CancellationTokenSource(Timeout);
        await using var stop = late.Token.Register(() => process.Kill(entireProcessTree: true));
        return Parse(await process.StandardOutput.ReadToEndAsync(CancellationToken.None))
            ?? throw new IOException($"--etcd: \"{program} --version\" did not print a version of etcd");
    }

    /// <summary>Null if the output of <c>--version</c> is not etcd's.</summary>
    public static string? Parse(string output) =>
        output.Split('\n').FirstOrDefault(line => line.StartsWith(Prefix, StringComparison.Ordinal))?[Prefix.Length..].Trim();
}
