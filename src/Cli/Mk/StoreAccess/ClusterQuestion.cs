using System.Globalization;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.StoreAccess;

/// <summary>Asks which cluster to restore, when a folder or a bucket has backups of several.</summary>
internal sealed class ClusterQuestion
{
    /// <summary>With this code, <c>mk-store fetch</c> lists the clusters in its error, and prints a backup of each.</summary>
    public const int ExitCode = 3;

    /// <summary>Where the answer comes from; null if there is no terminal.</summary>
    public TextReader? Terminal { get; init; } = Console.IsInputRedirected || Console.IsErrorRedirected ? null : Console.In;

    public TextWriter Error { get; init; } = Console.Error;

    /// <returns>The path or URL of the chosen backup.</returns>
    /// <exception cref="CommandException">There is no terminal, or the user has chosen none. The message says how to choose.</exception>
    public async Task<string> AskAsync(ToolResult fetch, CancellationToken cancellationToken)
    {
        var message = fetch.Error.Split("Error: ", 2)[^1].Trim();
        if (Terminal is null)
        {
            throw new CommandException(message);
        }

        // The last line of the message says how to choose without a question.
        var sources = fetch.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var list = message[..message.LastIndexOf('\n')];
        await Error.WriteAsync($"{list}\nWhich cluster do you want to restore? [1-{sources.Length}] ".AsMemory(), cancellationToken);

        // The console reads synchronously, and would not notice Ctrl+C.
        var answer = await Task.Run(Terminal.ReadLine, cancellationToken).WaitAsync(cancellationToken);
        if (!int.TryParse(answer, CultureInfo.InvariantCulture, out var number) || number < 1 || number > sources.Length)
        {
            throw new CommandException($"nothing was restored, because the answer is not a number from 1 to {sources.Length}");
        }

        return sources[number - 1];
    }
}
