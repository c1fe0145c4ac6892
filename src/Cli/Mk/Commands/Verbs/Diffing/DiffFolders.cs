using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using MiniKube.Cli.Mk.Describing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Cli.Mk.Commands.Verbs.Diffing;

/// <summary>Two temporary folders that only the user can read, with a file for each object, and the program that compares them.</summary>
internal sealed class DiffFolders : IDisposable
{
    private readonly string _live = Directory.CreateTempSubdirectory("LIVE-").FullName;
    private readonly string _merged = Directory.CreateTempSubdirectory("MERGED-").FullName;

    public void Add(string name, string live, string merged)
    {
        File.WriteAllText(Path.Join(_live, name), live);
        File.WriteAllText(Path.Join(_merged, name), merged);
    }

    /// <summary>Prints the differences with the program of KUBECTL_EXTERNAL_DIFF, or else with <c>diff</c>, or else without one.</summary>
    /// <returns>Whether there are any.</returns>
    /// <exception cref="CommandException">The program has failed.</exception>
    public async Task<bool> CompareAsync(CancellationToken cancellationToken)
    {
        var own = Environment.GetEnvironmentVariable("KUBECTL_EXTERNAL_DIFF") is [_, ..] line ? line.Split(' ') : null;
        if (own is null && Programs.Find("diff") is null)
        {
            var text = Unified();
            await Console.Out.WriteAsync(text, CancellationToken.None);
            return text.Length > 0;
        }

        var failure = $"failed to run \"{own?[0] ?? "diff"}\"";
        try
        {
            // Like kubectl, this passes only the simple arguments, and after the folders.
            var exitCode = own is null
                ? await RunDiffAsync(cancellationToken)
                : await ForegroundProgram.RunAsync(new ProcessStartInfo(own[0], [_live, _merged, .. own.Skip(1).Where(IsSimple)]));
            return exitCode <= 1 ? exitCode == 1 : throw new CommandException($"{failure}: exit status {exitCode}");
        }
        catch (Exception e) when (e is Win32Exception or ArgumentException)
        {
            var isMissing = Programs.Find(own?[0] ?? "diff") is null;
            throw new CommandException($"{failure}: {(isMissing ? "executable file not found in $PATH" : e.Message)}");
        }
    }

    public void Dispose()
    {
        Directory.Delete(_live, recursive: true);
        Directory.Delete(_merged, recursive: true);
    }

    /// <summary>What <c>diff -u -N</c> would print.</summary>
    private string Unified() => string.Concat(
        from name in Directory.GetFiles(_live).Select(Path.GetFileName).Order(StringComparer.Ordinal)
        let live = Path.Join(_live, name)
        let merged = Path.Join(_merged, name)
        let hunks = UnifiedDiff.Hunks(File.ReadAllText(live), File.ReadAllText(merged))
        where hunks.Length > 0
        select $"diff -u -N {live} {merged}\n--- {WithTime(live)}\n+++ {WithTime(merged)}\n{hunks}");

    /// <summary>The output passes through mk, which keeps control characters in the names of objects away from the terminal.</summary>
    private async Task<int> RunDiffAsync(CancellationToken cancellationToken)
    {
        var diff = await Programs.RunAsync(new ProcessStartInfo("diff", ["-u", "-N", _live, _merged]), input: null, cancellationToken);
        await Console.Out.WriteAsync(diff.Output, CancellationToken.None);
        await Console.Error.WriteAsync(diff.Error, CancellationToken.None);
        return diff.ExitCode;
    }

    private static bool IsSimple(string word) => word.Length > 0 && word.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '=');

    private static string WithTime(string file)
    {
        DateTimeOffset time = File.GetLastWriteTime(file);
        return string.Create(CultureInfo.InvariantCulture, $"{file}\t{time:yyyy-MM-dd HH:mm:ss.fffffff}00 {Pieces.Offset(time)}");
    }
}
