using System.ComponentModel;
using System.Diagnostics;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>Runs a program of this machine to its end: ip, ctr, apt-get, kubectl.</summary>
public static class Tool
{
    /// <summary>A program that is still running when the call is cancelled is killed, with its children.</summary>
    /// <param name="input">Written to its standard input, which is then closed.</param>
    /// <exception cref="ClusterException">The program could not be started.</exception>
    public static async Task<ToolResult> RunAsync(
        string program, IEnumerable<string> arguments, string? input = null, IEnumerable<(string Name, string Value)>? environment = null,
        CancellationToken cancellationToken = default)
    {
        var start = new ProcessStartInfo(ProgramForm.Current.Provide(program), arguments);
        foreach (var (name, value) in environment ?? []) start.Environment[name] = value;
        try
        {
            var (exitCode, output, error) = await Programs.RunAsync(start, input, cancellationToken).ConfigureAwait(false);
            return new ToolResult($"{Path.GetFileName(program)} {string.Join(' ', start.ArgumentList)}", exitCode, output, error);
        }
        catch (Win32Exception e)
        {
            throw new ClusterException($"cannot start {start.FileName}: {e.Message}");
        }
    }

    /// <summary>Runs a command in other namespaces.</summary>
    /// <param name="namespaces">The options of nsenter that select them; none for those of this program.</param>
    internal static Task<ToolResult> RunInAsync(string[] namespaces, string[] command, string? input, CancellationToken cancellationToken)
    {
        string[] words = namespaces.Length == 0 ? command : ["nsenter", .. namespaces, .. command];
        return RunAsync(words[0], words[1..], input, cancellationToken: cancellationToken);
    }
}

/// <summary>What a program printed, and how it ended.</summary>
/// <param name="Command">The command line, for messages.</param>
public sealed record ToolResult(string Command, int ExitCode, string Output, string Error)
{
    /// <summary>What it printed to standard output.</summary>
    /// <exception cref="ClusterException">It failed; the message says how.</exception>
    public string Require() =>
        ExitCode == 0
            ? Output
            : throw new ClusterException($"`{Command}` failed with exit code {ExitCode}: {(Error.Length > 0 ? Error : Output).Trim()}");
}
