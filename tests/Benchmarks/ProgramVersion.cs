using System.ComponentModel;
using System.Diagnostics;

namespace MiniKube.Benchmarks;

/// <summary>Asks a measured program for its version.</summary>
internal static class ProgramVersion
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>The first line that the program prints for <c>--version</c>.</summary>
    /// <exception cref="ArgumentException">The program cannot be run, or prints no version.</exception>
    public static async Task<string> OfAsync(string program)
    {
        try
        {
            using var process = Process.Start(new ProcessStartInfo(program, ["--version"]) { RedirectStandardOutput = true })!;
            var output = process.StandardOutput.ReadToEndAsync();
            if (!process.WaitForExit(Timeout)) process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync();
            return process.ExitCode == 0 && (await output).Split('\n')[0].Trim() is { Length: > 0 } version
                ? version
                : throw new ArgumentException($"\"{program} --version\" does not print a version");
        }
        catch (Exception e) when (e is Win32Exception or InvalidOperationException)
        {
            throw new ArgumentException($"cannot run \"{program}\": {e.Message}", e);
        }
    }
}
