using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;

namespace MiniKube.Cli.Mk.Commands.Completion;

/// <summary><c>mk completion SHELL</c> prints a script that asks <c>mk __complete</c> for the candidates at each Tab.</summary>
internal static class CompletionCommand
{
    public const string Name = "completion";

    /// <summary>The first word of a script's request. The other words are the command line up to the cursor.</summary>
    public const string Request = "__complete";

    private static readonly string[] Shells = ["bash", "zsh", "fish"];

    public static Command Build()
    {
        var shell = Words.Argument("SHELL", "bash, zsh or fish");
        shell.CompletionSources.Add(Shells);
        var command = new Command(Name, "Output shell completion code for the specified shell (bash, zsh or fish)") { shell };
        command.SetAction(async (arguments, cancellation) =>
        {
            var name = arguments.GetValue(shell) switch
            {
                [var one] => Shells.Contains(one) ? one : throw Words.Mistake(arguments, $"Unsupported shell type \"{one}\"."),
                [_, ..] => throw Words.Mistake(arguments, "Too many arguments. Expected only the shell type."),
                _ => throw Words.Mistake(arguments, "Shell not specified."),
            };
            using var script = new StreamReader(typeof(CompletionCommand).Assembly.GetManifestResourceStream("mk." + name)!);
            await Console.Out.WriteAsync(await script.ReadToEndAsync(cancellation), CancellationToken.None);
            return 0;
        });
        return command;
    }

    /// <summary>Prints one candidate per line, with its description after a tab, or <c>:files</c> if the shell is to offer files.</summary>
    public static async Task<int> AnswerAsync(RootCommand root, IReadOnlyList<string> words)
    {
        var line = PartialLine.Parse(root, words);
        if (line.Option?.HelpName is "FILE" or "DIR" || line is { IsAfterDashes: true, CommandName: "explore" or "local" })
        {
            await Console.Out.WriteLineAsync(":files");
            return 0;
        }

        var candidates = line.Candidates().Concat((await ClusterWords.FindAsync(line)).Select(w => (Word: w, Description: (string?)null)));
        foreach (var (word, description) in candidates.DistinctBy(c => c.Word).OrderBy(c => c.Word, StringComparer.Ordinal))
        {
            if (!word.StartsWith(line.Current, StringComparison.Ordinal) || word.Any(char.IsControl)) continue;
            await Console.Out.WriteLineAsync($"{line.Prefix}{word}\t{description?.Split('\n')[0]}".TrimEnd('\t'));
        }

        return 0;
    }
}
