using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.StoreAccess;

/// <summary>Runs a command of mk-store that works on files, and prints its output.</summary>
internal static class StoreProgram
{
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        await PrintAsync(await CallAsync(arguments, cancellationToken));

    /// <summary>The same without printing.</summary>
    public static Task<ToolResult> CallAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        Tool.RunAsync(ProgramForm.Current.Sibling("mk-store"), arguments, cancellationToken: cancellationToken);

    /// <returns>The exit code.</returns>
    public static async Task<int> PrintAsync(ToolResult result)
    {
        await Console.Out.WriteAsync(result.Output);
        await Console.Error.WriteAsync(result.Error);
        return result.ExitCode;
    }

    /// <returns>The output.</returns>
    /// <exception cref="CommandException">With the program's own message, if it has failed.</exception>
    public static string Require(ToolResult result) =>
        result.ExitCode != 0 && result.Error.Split("Error: ", 2) is ["", var message]
            ? throw new CommandException(message.Trim())
            : result.Require();
}
